// The reader with segmentio/kafka-go; see __init__.py.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"strings"

	kafka "github.com/segmentio/kafka-go"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func read(brokers []string, topic string, first, last int64, committed bool, limit int) {
	config := kafka.ReaderConfig{Brokers: brokers, Topic: topic, MinBytes: 1, MaxBytes: limit}
	if committed {
		config.IsolationLevel = kafka.ReadCommitted
	}
	reader := kafka.NewReader(config)
	check(reader.SetOffset(first))
	for offset := int64(-1); offset < last; {
		record, err := reader.ReadMessage(context.Background())
		check(err)
		offset = record.Offset
		fmt.Printf("%d:%d ", offset, len(record.Value))
	}
	// Close waits for the end of the long poll.
	go reader.Close()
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
