package main

import (
	"os"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

// pace calls send at a fixed rate until stopped is true. Records become due at most once in a
// millisecond, several at a time if necessary. A late call does not move later due times.
//
// It waits on a timer of the kernel, because time.Sleep wakes up to a millisecond too late. That
// error would be a large part of the measured latency.
func pace(rate int, stopped *atomic.Bool, send func(number int, due time.Time)) {
	const monotonicClock = 1
	tick := max(time.Second/time.Duration(rate), time.Millisecond)
	fd, _, failure := syscall.Syscall(syscall.SYS_TIMERFD_CREATE, monotonicClock, syscall.O_NONBLOCK, 0)
	if failure != 0 {
		must(0, os.NewSyscallError("timerfd_create", failure))
	}
	timer := os.NewFile(fd, "timer")
	defer timer.Close()
	period := [2]syscall.Timespec{syscall.NsecToTimespec(int64(tick)), syscall.NsecToTimespec(int64(tick))}
	start := time.Now()
	_, _, failure = syscall.Syscall6(syscall.SYS_TIMERFD_SETTIME, fd, 0, uintptr(unsafe.Pointer(&period)), 0, 0, 0)
	if failure != 0 {
		must(0, os.NewSyscallError("timerfd_settime", failure))
	}
	expirations := make([]byte, 8)
	for number := 0; !stopped.Load(); number++ {
		due := start.Add((time.Duration(number) * time.Second / time.Duration(rate)).Truncate(tick))
		for time.Now().Before(due) {
			must(timer.Read(expirations))
		}
		send(number, due)
	}
}
