// This program puts the load of queue.go on a quorum queue of RabbitMQ. Its output is like that of load.go.
package main

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

var (
	node = flag.String("node", "", "Address of a node (host:port)")

	queue = fmt.Sprint("load-", time.Now().UnixNano())
)

// channel opens a new connection to the node that leads the queue, because the queue is declared there.
func channel() *amqp.Channel {
	return must(must(amqp.Dial("amqp://guest:guest@" + *node)).Channel())
}

func publisher() func(due time.Time) {
	out := channel()
	must(0, out.Confirm(false))
	confirmations := out.NotifyPublish(make(chan amqp.Confirmation, 1024))
	go func() {
		for confirmation := range confirmations {
			if !confirmation.Ack && measuring.Load() {
				log.Fatalf("queue %s has refused a message", queue)
			}
		}
	}()
	value := make([]byte, *size)
	return func(due time.Time) {
		binary.BigEndian.PutUint64(value, uint64(due.UnixNano()))
		must(0, out.Publish("", queue, false, false, amqp.Publishing{DeliveryMode: amqp.Persistent, Body: value}))
	}
}

// consume acknowledges a fifth of the prefetch count at once, which is cheaper than single messages.
func consume(ctx context.Context, accepted func(value []byte)) {
	in := channel()
	must(0, in.Qos(*take, 0, false))
	for delivery := range must(in.ConsumeWithContext(ctx, queue, "", false, false, false, false, nil)) {
		if delivery.DeliveryTag%uint64(max(*take/5, 1)) == 0 {
			must(0, delivery.Ack(true))
		}
		accepted(delivery.Body)
	}
	if ctx.Err() == nil {
		log.Fatalf("RabbitMQ has ended a consumer of queue %s", queue)
	}
}

func main() {
	flag.Parse()
	admin := channel()
	must(admin.QueueDeclare(queue, true, false, false, false, amqp.Table{"x-queue-type": "quorum"}))
	figures := measureQueue(publisher(), consume)
	figures["bytes"] = figures["records"] * float64(*size)
	must(admin.QueueDelete(queue, false, false, false))
	fmt.Println(string(must(json.Marshal(figures))))
}
