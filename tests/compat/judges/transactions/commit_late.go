// Sends two records in one transaction with franz-go. Between them, it waits for a line of input.
package main

import (
	"bufio"
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	background := context.Background()
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.DefaultProduceTopic(os.Args[2]), kgo.TransactionalID(os.Args[2]), kgo.TransactionTimeout(10*time.Second),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelInfo, nil)))
	must(err)
	must(client.BeginTransaction())
	must(client.ProduceSync(background, kgo.StringRecord("first")).FirstErr())
	_, err = bufio.NewReader(os.Stdin).ReadString('\n')
	must(err)
	if err = client.ProduceSync(background, kgo.StringRecord("second")).FirstErr(); err == nil {
		err = client.EndTransaction(background, kgo.TryCommit)
	}
	if err != nil {
		log.Print("result: failed with ", err)
	} else {
		log.Print("result: committed")
	}
}
