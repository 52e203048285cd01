package main

import (
	"encoding/binary"
	"flag"
	"fmt"
	"log"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

var (
	size     = flag.Int("size", 1024, "Bytes of a value")
	rate     = flag.Int("rate", 0, "Records a second of all producers; 0 means no limit")
	warmUp   = flag.Duration("warm-up", 3*time.Second, "Duration of the load before the measurement")
	duration = flag.Duration("duration", 7*time.Second, "Duration of the measurement")

	measuring atomic.Bool
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// latencies holds times that count from the moment when a record was due, so no stall is hidden.
type latencies struct {
	sync.Mutex
	ms []float64
}

func (l *latencies) add(value []byte) {
	if !measuring.Load() {
		return
	}
	ms := float64(time.Now().UnixNano()-int64(binary.BigEndian.Uint64(value))) / 1e6
	l.Lock()
	defer l.Unlock()
	l.ms = append(l.ms, ms)
}

// report adds the percentiles to the figures, and returns the number of records.
func (l *latencies) report(name string, figures map[string]float64) int {
	l.Lock()
	defer l.Unlock()
	if len(l.ms) == 0 {
		log.Fatalf("there was no %s during the measurement; the cluster or the machine is overloaded", name)
	}
	slices.Sort(l.ms)
	figures[name+"_p50_ms"], figures[name+"_p99_ms"] = l.ms[len(l.ms)/2], l.ms[len(l.ms)*99/100]
	return len(l.ms)
}

// measure returns the seconds that the work has taken.
func measure(work func()) float64 {
	fmt.Println("begin")
	begun := time.Now()
	measuring.Store(true)
	work()
	measuring.Store(false)
	fmt.Println("end")
	return time.Since(begun).Seconds()
}
