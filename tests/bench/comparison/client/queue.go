package main

import (
	"context"
	"flag"
	"log"
	"sync"
	"sync/atomic"
	"time"
)

var (
	workers = flag.Int("workers", 0, "Number of workers that share the records as a queue")
	take    = flag.Int("take", 500, "Number of records for which a worker asks at a time")
	backlog = flag.Int64("backlog", 20000, "Without a rate, the producer is at most this many records ahead")
)

// A worker accepts records until the context ends, and reports the value of each one.
type worker func(ctx context.Context, accepted func(value []byte))

// keepBacklog sends records until stopped is true. It waits whenever the backlog is full.
func keepBacklog(send func(due time.Time), accepted *atomic.Int64, stopped *atomic.Bool) {
	for sent := int64(0); !stopped.Load(); time.Sleep(time.Millisecond) {
		if goal := accepted.Load() + *backlog; goal-sent >= *backlog/10 {
			for ; sent < goal; sent++ {
				send(time.Now())
			}
		}
	}
}

// measureQueue runs a producer and the workers. The warm-up begins with the first delivery.
func measureQueue(send func(due time.Time), work worker) map[string]float64 {
	var deliveries latencies
	var accepted atomic.Int64
	var stopped atomic.Bool
	var running sync.WaitGroup
	working, stopWorking := context.WithCancel(context.Background())
	count := func(value []byte) {
		accepted.Add(1)
		deliveries.add(value)
	}
	for range *workers {
		running.Go(func() { work(working, count) })
	}
	send(time.Now())
	for begun := time.Now(); accepted.Load() == 0; time.Sleep(10 * time.Millisecond) {
		if time.Since(begun) > 2*time.Minute {
			log.Fatal("no worker got a record within two minutes")
		}
	}
	if *rate > 0 {
		running.Go(func() { pace(*rate, &stopped, func(_ int, due time.Time) { send(due) }) })
	} else {
		running.Go(func() { keepBacklog(send, &accepted, &stopped) })
	}
	time.Sleep(*warmUp)
	figures := map[string]float64{"seconds": measure(func() { time.Sleep(*duration) })}
	stopped.Store(true)
	stopWorking()
	running.Wait()
	figures["records"] = float64(deliveries.report("delivery", figures))
	return figures
}
