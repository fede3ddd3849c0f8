// Command ledger is python/ledger.py for franz-go.
package main

import (
	"context"
	"encoding/base64"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

const (
	user, password = "interop", "interop-password"
	partitions     = 3
	abortEvery     = 3
	pause          = 500 * time.Millisecond
)

func main() {
	if len(os.Args) != 5 {
		log.Fatalf("usage: %s ADDRESS MECHANISM NAME STOP_FILE", os.Args[0])
	}
	address, mechanism, name, stopFile := os.Args[1], os.Args[2], os.Args[3], os.Args[4]
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	defer cancel()
	client, err := kgo.NewClient(
		kgo.SeedBrokers(address),
		kgo.ClientID(name),
		kgo.SASL(login(mechanism)...),
		kgo.TransactionalID(name),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ConsumerGroup(name),
		kgo.ConsumeTopics(name),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.FetchMaxWait(pause),
		kgo.DisableAutoCommit(),
		kgo.MetadataMinAge(pause),
	)
	must("create client", err)
	defer client.Close()

	for round := 1; !exists(stopFile); round++ {
		commits := round%abortEvery != 0
		must("begin transaction", client.BeginTransaction())
		produce(ctx, client, name, round)
		must("end transaction", client.EndTransaction(ctx, kgo.TransactionEndTry(commits)))
		if commits {
			consume(ctx, client)
		}
		fmt.Printf("round %d\n", round)
		time.Sleep(pause)
	}
}

func login(mechanism string) []sasl.Mechanism {
	switch mechanism {
	case "PLAIN":
		return []sasl.Mechanism{plain.Auth{User: user, Pass: password}.AsMechanism()}
	case "SCRAM-SHA-256":
		return []sasl.Mechanism{scram.Auth{User: user, Pass: password}.AsSha256Mechanism()}
	case "OAUTHBEARER":
		encode := base64.RawURLEncoding.EncodeToString
		claims := fmt.Appendf(nil, `{"sub":%q,"exp":%d}`, user, time.Now().Add(time.Hour).Unix())
		token := encode([]byte(`{"alg":"none"}`)) + "." + encode(claims) + "."
		return []sasl.Mechanism{oauth.Auth{Token: token}.AsMechanism()}
	}
	return nil
}

func produce(ctx context.Context, client *kgo.Client, topic string, round int) {
	records := make([]*kgo.Record, partitions)
	for partition := range records {
		key := fmt.Sprintf("%d-%d", round, partition)
		records[partition] = kgo.KeyStringRecord(key, strings.Repeat(key, 100))
		records[partition].Topic, records[partition].Partition = topic, int32(partition)
	}
	must("produce", client.ProduceSync(ctx, records...).FirstErr())
	for _, record := range records {
		enter("produced", record)
	}
}

func consume(ctx context.Context, client *kgo.Client) {
	for missing := partitions; missing > 0; {
		fetches := client.PollFetches(ctx)
		must("fetch", fetches.Err())
		fetches.EachRecord(func(record *kgo.Record) { enter("fetched", record) })
		missing -= fetches.NumRecords()
	}
	must("commit offsets", client.CommitUncommittedOffsets(ctx))
}

func enter(direction string, record *kgo.Record) {
	fmt.Println(direction, record.Partition, record.Offset, string(record.Key), string(record.Value))
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

func must(action string, err error) {
	if err != nil {
		log.Fatalf("%s: %v", action, err)
	}
}
