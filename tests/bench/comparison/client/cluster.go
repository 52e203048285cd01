package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"flag"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

var (
	bootstrap    = flag.String("bootstrap", "", "Addresses of the brokers (host:port,...)")
	caFile       = flag.String("ca-file", "", "Use TLS, and trust the authority in this file")
	passwordFile = flag.String("password-file", "", "Log in as the user admin with the password in this file")
	partitions   = flag.Int("partitions", 6, "Number of partitions")

	topic = fmt.Sprint("load-", time.Now().UnixNano())
)

func connect(options ...kgo.Opt) *kgo.Client {
	options = append(options, kgo.SeedBrokers(strings.Split(*bootstrap, ",")...),
		kgo.MetadataMinAge(100*time.Millisecond), kgo.UnknownTopicRetries(-1))
	if *caFile != "" {
		authorities := x509.NewCertPool()
		if !authorities.AppendCertsFromPEM(must(os.ReadFile(*caFile))) {
			log.Fatalf("there is no certificate in %s", *caFile)
		}
		options = append(options, kgo.DialTLSConfig(&tls.Config{RootCAs: authorities}))
	}
	if *passwordFile != "" {
		password := strings.TrimSpace(string(must(os.ReadFile(*passwordFile))))
		options = append(options, kgo.SASL(scram.Auth{User: "admin", Pass: password}.AsSha256Mechanism()))
	}
	return must(kgo.NewClient(options...))
}

// poll returns the next records. An error ends the program, unless the context was cancelled.
func poll(ctx context.Context, client *kgo.Client) kgo.Fetches {
	fetches := client.PollFetches(ctx)
	if err := fetches.Err(); err != nil && ctx.Err() == nil {
		log.Fatalf("cannot read topic %s: %v", topic, err)
	}
	return fetches
}

// createTopic returns when every partition has acknowledged a record.
func createTopic(client *kgo.Client) {
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = []kmsg.CreateTopicsRequestTopic{{
		Topic: topic, NumPartitions: int32(*partitions), ReplicationFactor: 3,
		Configs: []kmsg.CreateTopicsRequestTopicConfig{{Name: "min.insync.replicas", Value: kmsg.StringPtr("2")}},
	}}
	if err := kerr.ErrorForCode(must(request.RequestWith(background, client)).Topics[0].ErrorCode); err != nil {
		log.Fatalf("cannot create topic %s: %v", topic, err)
	}
	records := make([]*kgo.Record, *partitions)
	for i := range records {
		records[i] = &kgo.Record{Topic: topic, Partition: int32(i), Value: make([]byte, *size)}
	}
	must(0, client.ProduceSync(background, records...).FirstErr())
}

func deleteTopic(client *kgo.Client) {
	request := kmsg.NewPtrDeleteTopicsRequest()
	request.TopicNames = []string{topic}
	request.Topics = []kmsg.DeleteTopicsRequestTopic{{Topic: &topic}}
	if err := kerr.ErrorForCode(must(request.RequestWith(background, client)).Topics[0].ErrorCode); err != nil {
		log.Fatalf("cannot delete topic %s: %v", topic, err)
	}
}
