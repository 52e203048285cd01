// Stores each line of stdin exactly once, also while brokers fail.
//
// usage: producer TOPIC
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"

	"conclave/cluster"
	pb "conclave/v1"

	"google.golang.org/grpc"
)

func countPartitions(topic string) (count int) {
	cluster.Must(cluster.Call("any", func(ctx context.Context, c *grpc.ClientConn) (*pb.Error, error) {
		response, err := pb.NewMetadataServiceClient(c).GetMetadata(ctx, &pb.GetMetadataRequest{Topics: []string{topic}})
		if err != nil {
			return nil, err
		}
		count = len(response.Topics[0].Partitions)
		return response.Topics[0].Error, nil
	}))
	return count
}

// Sends records to one partition, and returns the offset of the first. Each retry has the same
// sequence, so the broker recognizes records that it has stored already.
func send(part *pb.ProducePartition) (offset int64) {
	cluster.Must(cluster.Call(part.Partition, func(ctx context.Context, c *grpc.ClientConn) (*pb.Error, error) {
		response, err := pb.NewProduceServiceClient(c).Produce(ctx, &pb.ProduceRequest{Partitions: []*pb.ProducePartition{part}})
		if err != nil {
			return nil, err
		}
		offset = response.Partitions[0].BaseOffset
		return response.Partitions[0].Error, nil
	}))
	return offset
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: producer TOPIC")
	}
	topic := os.Args[1]
	var id *pb.InitProducerIdResponse
	cluster.Must(cluster.Call("any", func(ctx context.Context, c *grpc.ClientConn) (_ *pb.Error, err error) {
		id, err = pb.NewProduceServiceClient(c).InitProducerId(ctx, &pb.InitProducerIdRequest{})
		return nil, err
	}))
	sent := make([]uint64, countPartitions(topic))

	lines := bufio.NewScanner(os.Stdin)
	for partition := 0; lines.Scan(); partition = (partition + 1) % len(sent) {
		// For more throughput, put many records into one request.
		records := []*pb.Record{{Value: lines.Bytes()}}
		sequence := &pb.ProducerSequence{ProducerId: id.ProducerId, ProducerEpoch: id.ProducerEpoch, FirstSequence: sent[partition]}
		offset := send(&pb.ProducePartition{Topic: topic, Partition: int32(partition), Records: records, Sequence: sequence})
		sent[partition] += uint64(len(records))
		fmt.Printf("stored in partition %d at offset %d\n", partition, offset)
	}
	if err := lines.Err(); err != nil {
		log.Fatal(err)
	}
}
