// The reader with franz-go; see __init__.py.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func read(brokers []string, topic string, first, last int64, committed bool, limit int) {
	isolation := kgo.ReadUncommitted()
	if committed {
		isolation = kgo.ReadCommitted()
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.FetchIsolationLevel(isolation),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{topic: {0: kgo.NewOffset().At(first)}}),
		kgo.FetchMaxPartitionBytes(int32(limit)))
	check(err)
	defer client.Close()
	for offset := int64(-1); offset < last; {
		fetches := client.PollFetches(context.Background())
		check(fetches.Err())
		for _, record := range fetches.Records() {
			offset = record.Offset
			fmt.Printf("%d:%d ", offset, len(record.Value))
		}
	}
}

func main() {
	for {
		var topic, isolation string
		var first, last int64
		var limit int
		_, err := fmt.Scan(&topic, &first, &last, &isolation, &limit)
		if err == io.EOF {
			return
		}
		check(err)
		read(strings.Split(os.Args[1], ","), topic, first, last, isolation == "read_committed", limit)
		fmt.Println()
	}
}
