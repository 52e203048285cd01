// The driver of franz-go; see README.md.
package main

import (
	"context"
	"errors"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

type client struct {
	input string
	kafka *kgo.Client
	// Only a client that consumes in transactions has a session.
	session *kgo.GroupTransactSession
}

func (c *client) open(in request) (err error) {
	c.input = in.Input
	prefix := func() string { return time.Now().Format("15:04:05.000 ") + in.Name + " " }
	options := []kgo.Opt{kgo.SeedBrokers(strings.Split(in.Bootstrap, ",")...), kgo.ClientID(in.Name),
		kgo.DialTLSConfig(trusting(in.Ca)),
		kgo.SASL(scram.Auth{User: in.User, Pass: in.Password}.AsSha512Mechanism()),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelInfo, prefix)),
		kgo.DefaultProduceTopic(in.Output), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression())}
	if in.Compression == "gzip" {
		options = append(options, kgo.ProducerBatchCompression(kgo.GzipCompression()))
	}
	if in.TransactionalID != "" {
		options = append(options, kgo.TransactionalID(in.TransactionalID), kgo.TransactionTimeout(20*time.Second))
	}
	if in.Input != "" {
		options = append(options, kgo.ConsumeTopics(in.Input), kgo.ConsumerGroup(in.Group), kgo.Rack(in.Rack),
			kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.DisableAutoCommit(), kgo.Balancers(kgo.RangeBalancer()))
	}
	if in.Protocol == "consumer" {
		options = append(options, kgo.ServerSideBalancer())
	}
	if in.Input == "" || in.TransactionalID == "" {
		c.kafka, err = kgo.NewClient(options...)
	} else if c.session, err = kgo.NewGroupTransactSession(options...); err == nil {
		c.kafka = c.session.Client()
	}
	return err
}

func (c *client) send(in request, out *response) error {
	var records []*kgo.Record
	for _, it := range in.Records {
		records = append(records, &kgo.Record{Partition: it.Partition, Key: []byte(it.Key), Value: it.valueBytes()})
	}
	err := c.kafka.ProduceSync(context.Background(), records...).FirstErr()
	for _, it := range records {
		out.Offsets = append(out.Offsets, it.Offset)
	}
	return err
}

func (c *client) poll(out *response) error {
	wait, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
	defer cancel()
	fetches := c.kafka.PollRecords(wait, 500)
	fetches.EachRecord(func(it *kgo.Record) { out.add(it.Partition, it.Offset, it.Key, it.Value) })
	if err := fetches.Err(); err != wait.Err() {
		return err
	}
	return nil
}

func (c *client) commitOffsets(in request) error {
	var last []*kgo.Record
	for _, it := range in.Offsets {
		last = append(last, &kgo.Record{Topic: c.input, Partition: it.Partition, Offset: it.Offset - 1, LeaderEpoch: -1})
	}
	return c.kafka.CommitRecords(context.Background(), last...)
}

func (c *client) end(commit kgo.TransactionEndTry) error {
	if c.session == nil {
		return c.kafka.EndTransaction(context.Background(), commit)
	}
	committed, err := c.session.End(context.Background(), commit)
	if err == nil && committed != bool(commit) {
		return errors.New("the session has aborted the transaction because of a rebalance")
	}
	return err
}

func (c *client) handle(in request, out *response) error {
	switch in.Op {
	case "open":
		return c.open(in)
	case "send":
		return c.send(in, out)
	case "poll":
		return c.poll(out)
	case "commit_offsets":
		return c.commitOffsets(in)
	case "begin":
		return c.kafka.BeginTransaction()
	case "commit", "abort":
		return c.end(in.Op == "commit")
	}
	return errors.New("unknown request " + in.Op)
}

func (c *client) close() {
	if c.kafka != nil {
		c.kafka.Close()
	}
}
