// Reads a topic with kafka-go, as a member of the group with the name of the topic.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	kafka "github.com/segmentio/kafka-go"
)

func main() {
	config := kafka.ReaderConfig{Brokers: strings.Split(os.Args[1], ","), Topic: os.Args[2], GroupID: os.Args[2]}
	log.Fatal(kafka.NewReader(config).FetchMessage(context.Background()))
}
