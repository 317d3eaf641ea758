// A client of a gateway that submits its arguments as jobs, and does the work.
package main

import (
	"fmt"
	"log"
	"os"
	"sort"
	"strings"

	"worker/dispatch"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: worker SOCKET TEXT...")
	}
	client, err := dispatch.ConnectUnix(os.Args[1])
	check(err)
	defer client.Close()
	check(client.Subscribe())

	texts := os.Args[2:]
	sort.Strings(texts)
	open := map[string]bool{}
	for _, text := range texts {
		open[text] = true
		check(client.Send("dispatcher", dispatch.Submit{Value: text}))
	}
	for len(open) > 0 {
		received, err := client.Receive()
		check(err)
		switch output := received.Output.(type) {
		case dispatch.Work:
			fmt.Println("counting:", output.Value)
			count := dispatch.Tuple2[string, int64]{V1: output.Value, V2: int64(len(strings.Fields(output.Value)))}
			check(client.Send(received.From, dispatch.Done{Value: count}))
		case dispatch.Result:
			fmt.Println(output.Value.V2, "words:", output.Value.V1)
			delete(open, output.Value.V1)
		}
	}
}
