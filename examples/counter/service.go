// A primary and a backup that know nothing of evc. They log what they receive and send.
// With the argument "forgetful", the backup adds a repeated entry again.
package main

import (
	"encoding/json"
	"os"
)

type fields map[string]any

type entry struct{ seq, amount int }

func log(host, msg string, line fields) {
	line["host"] = host
	line["msg"] = msg
	if err := json.NewEncoder(os.Stdout).Encode(line); err != nil {
		panic(err)
	}
}

func backup(entries <-chan entry, acks chan<- int, forgetful bool) {
	last, sum := 0, 0
	for e := range entries {
		log("b", "got entry", fields{"seq": e.seq, "amount": e.amount})
		if e.seq == last+1 || forgetful && e.seq == last {
			last, sum = e.seq, sum+e.amount
		}
		log("b", "sent ack", fields{"seq": last, "sum": sum})
		acks <- last
	}
}

func main() {
	entries, acks := make(chan entry), make(chan int)
	go backup(entries, acks, len(os.Args) > 1 && os.Args[1] == "forgetful")
	send := func(e entry) int {
		log("p", "sent entry", fields{"seq": e.seq, "amount": e.amount, "peer": "b"})
		entries <- e
		return <-acks
	}
	for index, amount := range []int{5, 2} {
		log("p", "got request", fields{"amount": amount})
		e := entry{index + 1, amount}
		// The first acknowledgement is lost.
		if index == 0 {
			send(e)
		}
		log("p", "got ack", fields{"seq": send(e)})
	}
}
