// Command interop generates healthy franz-go traffic.
// Its arguments are the plaintext and the SASL bootstrap address.
package main

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"
)

const (
	topic        = "go-events"
	batchRecords = 6
	// Brokers learn of a topic some time after the controller has created it.
	propagationDelay = 2 * time.Second
)

func main() {
	if len(os.Args) != 3 {
		log.Fatalf("usage: %s PLAINTEXT_ADDRESS SASL_ADDRESS", os.Args[0])
	}
	address, saslAddress := os.Args[1], os.Args[2]
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()

	createTopic(ctx, saslAddress)
	codecs := map[string]kgo.CompressionCodec{
		"none":   kgo.NoCompression(),
		"gzip":   kgo.GzipCompression(),
		"snappy": kgo.SnappyCompression(),
		"lz4":    kgo.Lz4Compression(),
		"zstd":   kgo.ZstdCompression(),
	}
	for name, codec := range codecs {
		client := connect(address, "go-"+name, kgo.ProducerBatchCompression(codec))
		produce(ctx, client)
		client.Close()
	}
	transact(ctx, address)
	consume(ctx, address, (len(codecs)+1)*batchRecords)
}

func createTopic(ctx context.Context, address string) {
	login := plain.Auth{User: "interop", Pass: "interop-password"}
	client := connect(address, "go-admin", kgo.SASL(login.AsMechanism()))
	defer client.Close()
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: topic, NumPartitions: 2, ReplicationFactor: 2}}
	response, err := request.RequestWith(ctx, client)
	must("create topic", err)
	must("create topic", kerr.ErrorForCode(response.Topics[0].ErrorCode))
	time.Sleep(propagationDelay)
}

func produce(ctx context.Context, client *kgo.Client) {
	records := make([]*kgo.Record, batchRecords)
	for i := range records {
		records[i] = &kgo.Record{
			Topic: topic,
			Key:   fmt.Appendf(nil, "key-%d", i),
			// Repetitive, because a batch that does not shrink is sent uncompressed.
			Value:   bytes.Repeat([]byte("value "), 16),
			Headers: []kgo.RecordHeader{{Key: "index", Value: []byte{byte(i)}}},
		}
	}
	must("produce", client.ProduceSync(ctx, records...).FirstErr())
}

func transact(ctx context.Context, address string) {
	client := connect(address, "go-transaction", kgo.TransactionalID("go-transaction"))
	defer client.Close()
	for _, outcome := range []kgo.TransactionEndTry{kgo.TryAbort, kgo.TryCommit} {
		must("begin transaction", client.BeginTransaction())
		produce(ctx, client)
		must("end transaction", client.EndTransaction(ctx, outcome))
	}
}

func consume(ctx context.Context, address string, count int) {
	client := connect(address, "go-consumer",
		kgo.ConsumerGroup("go-consumer"),
		kgo.ConsumeTopics(topic),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.DisableAutoCommit(),
		// With a longer wait, the last response would land in the next workload's capture.
		kgo.FetchMaxWait(500*time.Millisecond),
	)
	defer client.Close()
	for count > 0 {
		fetches := client.PollFetches(ctx)
		must("fetch", fetches.Err())
		count -= fetches.NumRecords()
	}
	must("commit offsets", client.CommitUncommittedOffsets(ctx))
}

func connect(address, clientID string, options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(address), kgo.ClientID(clientID))...)
	must("create client", err)
	return client
}

func must(action string, err error) {
	if err != nil {
		log.Fatalf("%s: %v", action, err)
	}
}
