package main

import (
	"context"
	"log"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// configureShareGroup prepares the group, which has the name of the topic.
func configureShareGroup(admin *kgo.Client) {
	request := kmsg.NewPtrIncrementalAlterConfigsRequest()
	request.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: topic,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{
			{Name: "share.auto.offset.reset", Value: kmsg.StringPtr("earliest")},
			{Name: "share.heartbeat.interval.ms", Value: kmsg.StringPtr("1000")},
		},
	}}
	if err := kerr.ErrorForCode(must(request.RequestWith(background, admin)).Resources[0].ErrorCode); err != nil {
		log.Fatalf("cannot configure share group %s: %v", topic, err)
	}
}

func checkAcknowledgements(_ *kgo.Client, results kgo.ShareAckResults) {
	if err := results.Error(); err != nil && measuring.Load() {
		log.Fatalf("cannot accept records of topic %s: %v", topic, err)
	}
}

func shareWorker(ctx context.Context, accepted func(value []byte)) {
	// The wait is the default of Kafka's Java client.
	options := []kgo.Opt{kgo.ShareGroup(topic), kgo.ConsumeTopics(topic), kgo.ShareMaxRecords(int32(*take)),
		kgo.FetchMaxWait(500 * time.Millisecond), kgo.ShareAckCallback(checkAcknowledgements)}
	if *take == 1 {
		options = append(options, kgo.ShareMaxRecordsStrict())
	}
	client := connect(options...)
	defer client.Close()
	for ctx.Err() == nil {
		fetches := poll(ctx, client)
		client.MarkAcks(kgo.AckAccept)
		fetches.EachRecord(func(record *kgo.Record) { accepted(record.Value) })
	}
}

func measureShareGroup(admin *kgo.Client) map[string]float64 {
	configureShareGroup(admin)
	client, send := producer(&latencies{})
	figures := measureQueue(send, shareWorker)
	must(0, client.Flush(background))
	return figures
}
