// The driver of segmentio/kafka-go; see README.md.
package main

import (
	"context"
	"errors"
	"log"
	"os"
	"strings"
	"time"

	kafka "github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/sasl/plain"
)

type client struct {
	transport *kafka.Transport
	writer    *kafka.Writer
	reader    *kafka.Reader
}

func (c *client) open(in request) {
	brokers := strings.Split(in.Bootstrap, ",")
	login := plain.Mechanism{Username: in.User, Password: in.Password}
	logger := log.New(os.Stderr, in.Name+" ", log.Lmicroseconds|log.Lmsgprefix)
	if in.Output != "" {
		c.transport = &kafka.Transport{TLS: trusting(in.Ca), SASL: login, ClientID: in.Name}
		c.writer = &kafka.Writer{Addr: kafka.TCP(brokers...), Topic: in.Output, Transport: c.transport,
			RequiredAcks: kafka.RequireAll, BatchTimeout: 5 * time.Millisecond, ErrorLogger: logger,
			// The writer learns of a new leader only every 6 s. Its ten default attempts end earlier.
			MaxAttempts: 30,
			Balancer:    kafka.BalancerFunc(func(it kafka.Message, _ ...int) int { return it.Partition })}
		if in.Compression == "gzip" {
			c.writer.Compression = kafka.Gzip
		}
	}
	if in.Input != "" {
		c.reader = kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, Topic: in.Input, GroupID: in.Group,
			IsolationLevel: kafka.ReadCommitted, MaxWait: 2 * time.Second, ErrorLogger: logger,
			// Otherwise a member that has joined while the topic was unknown never gets a partition.
			WatchPartitionChanges: true,
			Dialer: &kafka.Dialer{Timeout: 10 * time.Second, TLS: trusting(in.Ca), SASLMechanism: login,
				ClientID: in.Name}})
	}
}

func (c *client) poll(out *response) error {
	wait, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
	defer cancel()
	for {
		it, err := c.reader.FetchMessage(wait)
		if err != nil && err == wait.Err() {
			return nil
		} else if err != nil {
			return err
		}
		out.add(int32(it.Partition), it.Offset, it.Key, it.Value)
	}
}

func (c *client) handle(in request, out *response) error {
	var messages []kafka.Message
	switch in.Op {
	case "open":
		c.open(in)
		return nil
	case "send":
		for _, it := range in.Records {
			messages = append(messages, kafka.Message{Partition: int(it.Partition), Key: []byte(it.Key), Value: it.valueBytes()})
		}
		return c.writer.WriteMessages(context.Background(), messages...)
	case "poll":
		return c.poll(out)
	case "commit_offsets":
		for _, it := range in.Offsets {
			messages = append(messages, kafka.Message{Topic: c.reader.Config().Topic, Partition: int(it.Partition), Offset: it.Offset - 1})
		}
		wait, cancel := context.WithTimeout(context.Background(), 15*time.Second)
		defer cancel()
		return c.reader.CommitMessages(wait, messages...)
	}
	return errors.New("unknown request " + in.Op)
}

func (c *client) close() {
	if c.writer != nil {
		c.writer.Close()
		c.transport.CloseIdleConnections()
	}
	if c.reader != nil {
		c.reader.Close()
	}
}
