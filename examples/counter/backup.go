// The backup, for `evc drive`: it answers each line of its input with the messages that it sends.
package main

import (
	"encoding/json"
	"io"
	"os"
)

type question struct {
	Parameters map[string]string
	Restarts   string
	Receives   string
	Value      struct{ Position, Amount int }
}

type send struct {
	To     string `json:"to"`
	Header string `json:"header"`
	Value  int    `json:"value"`
}

func main() {
	questions, answers := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	var parameters map[string]string
	position, sum := 0, 0
	for {
		var q question
		if err := questions.Decode(&q); err == io.EOF {
			return
		} else if err != nil {
			panic(err)
		}
		if q.Parameters != nil {
			parameters = q.Parameters
		}
		if q.Parameters != nil || q.Restarts == "fresh" {
			position, sum = 0, 0
		}
		var sends []send
		if q.Receives == "copy" {
			if q.Value.Position == position+1 {
				position, sum = q.Value.Position, sum+q.Value.Amount
				sends = append(sends, send{parameters["client"], "total", sum})
			}
			sends = append(sends, send{parameters["primary"], "copied", position})
		}
		if err := answers.Encode(map[string][]send{"sends": sends}); err != nil {
			panic(err)
		}
	}
}
