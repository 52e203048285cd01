// Prints the first values of a topic with franz-go, for readers.py. The arguments are those of
// read.py.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

func number(text string) int {
	value, err := strconv.Atoi(text)
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	isolation := kgo.ReadUncommitted()
	if os.Args[3] == "read_committed" {
		isolation = kgo.ReadCommitted()
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.ConsumeTopics(os.Args[2]), kgo.FetchIsolationLevel(isolation),
		kgo.FetchMaxPartitionBytes(int32(number(os.Args[4]))))
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	for left := number(os.Args[5]); left > 0; {
		fetches := client.PollRecords(context.Background(), left)
		if err := fetches.Err(); err != nil {
			log.Fatal(err)
		}
		for _, record := range fetches.Records() {
			fmt.Println(string(record.Value))
			left--
		}
	}
}
