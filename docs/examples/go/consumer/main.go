// Prints the records of a topic as a member of a consumer group. It commits after it has printed,
// so the group may repeat records after a failure, but never skips one.
//
// usage: consumer TOPIC GROUP
package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"conclave/cluster"
	pb "conclave/v1"

	"google.golang.org/grpc"
)

var topic, group string

// The member's state is its next heartbeat.
var member = &pb.ConsumerHeartbeatRequest{MemberId: rand.Text(), Owned: &pb.OwnedPartitions{}}

// Calls the coordinator. Returns false if the member has lost its partition or its membership.
func askCoordinator(attempt cluster.Attempt) bool {
	failure := cluster.Call(group, attempt)
	switch failure.GetCode() {
	case pb.ErrorCode_UNKNOWN_MEMBER_ID, pb.ErrorCode_FENCED_MEMBER_EPOCH, pb.ErrorCode_STALE_MEMBER_EPOCH:
		return false
	}
	cluster.Must(failure)
	return true
}

func heartbeat(ctx context.Context, c *grpc.ClientConn) (*pb.Error, error) {
	response, err := pb.NewGroupServiceClient(c).ConsumerHeartbeat(ctx, member)
	if err == nil {
		member.MemberEpoch, member.Owned = response.MemberEpoch, response.Assignment
	}
	return nil, err
}

// Prints and commits the next records of one partition.
func read(partition int32) {
	asked := &pb.FetchPartition{Topic: topic, Partition: partition}
	askCoordinator(func(ctx context.Context, c *grpc.ClientConn) (*pb.Error, error) {
		response, err := pb.NewGroupServiceClient(c).FetchOffsets(ctx, &pb.FetchOffsetsRequest{
			Group: group, RequireStable: true, Topics: []*pb.GroupTopicPartitions{{Topic: topic, Partitions: []int32{partition}}}})
		if err != nil {
			return nil, err
		}
		asked.Offset = response.Offsets[0].GetOffset() // 0 without a committed offset
		return response.Offsets[0].Error, nil
	})
	var result *pb.FetchPartitionResult
	failure := cluster.Call(partition, func(ctx context.Context, c *grpc.ClientConn) (*pb.Error, error) {
		response, err := pb.NewFetchServiceClient(c).Fetch(ctx, &pb.FetchRequest{
			Decode: true, ReadCommitted: true, MaxWaitMs: 100, Partitions: []*pb.FetchPartition{asked}})
		if err != nil {
			return nil, err
		}
		result = response.Partitions[0]
		return result.Error, nil
	})
	if failure.GetCode() == pb.ErrorCode_OFFSET_OUT_OF_RANGE {
		log.Print(failure.Message, "; continuing at the earliest record")
		result.NextOffset, failure = result.LogStartOffset, nil
	}
	cluster.Must(failure)
	for _, record := range result.Records {
		fmt.Printf("%s\n", record.Value)
	}
	if result.NextOffset == asked.Offset {
		return
	}
	askCoordinator(func(ctx context.Context, c *grpc.ClientConn) (*pb.Error, error) {
		response, err := pb.NewGroupServiceClient(c).CommitOffsets(ctx, &pb.CommitOffsetsRequest{
			Group: group, MemberId: member.MemberId, MemberEpoch: member.MemberEpoch,
			Offsets: []*pb.OffsetCommit{{Topic: topic, Partition: partition, Offset: result.NextOffset}}})
		if err != nil {
			return nil, err
		}
		return response.Offsets[0].Error, nil
	})
}

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: consumer TOPIC GROUP")
	}
	topic, group = os.Args[1], os.Args[2]
	member.Group, member.Topics = group, &pb.ConsumerHeartbeatRequest_Topics{Names: []string{topic}}
	running, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// Each round commits all its work, so the member can give up any partition at the next heartbeat.
	for running.Err() == nil {
		if !askCoordinator(heartbeat) {
			member.MemberEpoch, member.Owned = 0, &pb.OwnedPartitions{} // Joins again.
		}
		if len(member.Owned.Topics) == 0 {
			time.Sleep(500 * time.Millisecond)
			continue
		}
		var round sync.WaitGroup
		for _, partition := range member.Owned.Topics[0].Partitions {
			round.Go(func() { read(partition) })
		}
		round.Wait()
	}
	member.MemberEpoch = -1 // Leaves the group.
	askCoordinator(heartbeat)
}
