// Package cluster connects to the brokers, and repeats calls as docs/grpc.md describes. It reads
// CONCLAVE_BOOTSTRAP, and for a secured cluster CA_FILE and LOGIN (USER:PASSWORD).
package cluster

import (
	"context"
	"encoding/base64"
	"log"
	"math/rand"
	"os"
	"strings"
	"sync"
	"time"

	pb "conclave/v1"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

var (
	bootstrap   = strings.Split(os.Getenv("CONCLAVE_BOOTSTRAP"), ",")
	connections sync.Map // by address
	addresses   sync.Map // the broker that has last answered for a partition or a group
)

// An Attempt makes one call. It returns the error of its partition, or that of the whole call.
type Attempt func(context.Context, *grpc.ClientConn) (*pb.Error, error)

// Call repeats an attempt for up to two minutes. It returns nil, or the last error.
func Call(target any, attempt Attempt) *pb.Error {
	ctx := context.Background()
	if login := os.Getenv("LOGIN"); login != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(login)))
	}
	for start := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		address, _ := addresses.LoadOrStore(target, bootstrap[rand.Intn(len(bootstrap))])
		limited, cancel := context.WithTimeout(ctx, 10*time.Second)
		failure, err := attempt(limited, connect(address.(string)))
		cancel()
		if err != nil {
			failure = errorOf(status.Convert(err))
		}
		if failure.GetCode() == pb.ErrorCode_NONE {
			return nil
		}
		if !failure.Retriable || time.Since(start) > 2*time.Minute {
			return failure
		}
		addresses.Delete(target)
		if hint := failure.GetHint().GetEndpoint(); hint != "" {
			addresses.Store(target, hint)
		}
	}
}

// Must ends the program after an error.
func Must(failure *pb.Error) {
	if failure != nil {
		log.Fatalf("%v: %s", failure.Code, failure.Message)
	}
}

func errorOf(s *status.Status) *pb.Error {
	for _, detail := range s.Details() {
		if failure, ok := detail.(*pb.Error); ok {
			return failure
		}
	}
	// No broker has answered.
	retriable := s.Code() == codes.Unavailable || s.Code() == codes.DeadlineExceeded || s.Code() == codes.Canceled
	return &pb.Error{Code: pb.ErrorCode_NETWORK_EXCEPTION, Message: s.Message(), Retriable: retriable}
}

func connect(address string) *grpc.ClientConn {
	open, _ := connections.LoadOrStore(address, sync.OnceValue(func() *grpc.ClientConn {
		security, err := insecure.NewCredentials(), error(nil)
		if file := os.Getenv("CA_FILE"); file != "" {
			if security, err = credentials.NewClientTLSFromFile(file, ""); err != nil {
				log.Fatal(err)
			}
		}
		connection, err := grpc.NewClient(address, grpc.WithTransportCredentials(security))
		if err != nil {
			log.Fatal(err)
		}
		return connection
	}))
	return open.(func() *grpc.ClientConn)()
}
