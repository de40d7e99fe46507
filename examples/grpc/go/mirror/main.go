// Follows all changes, and creates an account for each line of its input, at whichever nodes can record changes.
package main

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/livekit/protocol/auth"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	_ "google.golang.org/grpc/health" // Without this import, gRPC ignores healthCheckConfig.
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	adminv1 "example/tandem/admin/v1"
)

func main() {
	serviceConfig, err := os.ReadFile("../service_config.json")
	if err != nil {
		log.Fatal(err)
	}
	reconnects := backoff.DefaultConfig
	reconnects.MaxDelay = 5 * time.Second
	connection, err := grpc.NewClient(cmp.Or(os.Getenv("TANDEM_GRPC"), "127.0.0.1:7882"),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultServiceConfig(string(serviceConfig)),
		// A node that the network has lost cannot say so, and only these timeouts reveal it. Go pings at most every 10 s.
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 3 * time.Second}),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: reconnects, MinConnectTimeout: 5 * time.Second}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(64<<20)))
	if err != nil {
		log.Fatal(err)
	}
	admin := adminv1.NewAdminClient(connection)
	go func() {
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			go createAccount(admin, lines.Text())
		}
	}()
	log.Fatal(follow(admin))
}

func authorized() context.Context {
	key, secret := os.Getenv("LIVEKIT_API_KEY"), os.Getenv("LIVEKIT_API_SECRET")
	token, err := auth.NewAccessToken(key, secret).SetSIPGrant(&auth.SIPGrant{Admin: true}).ToJWT()
	if err != nil {
		log.Fatal(err)
	}
	return metadata.AppendToOutgoingContext(context.Background(), "authorization", "Bearer "+token)
}

func follow(admin adminv1.AdminClient) error {
	var nextRevision uint64
	for {
		err := watch(admin, &nextRevision)
		switch status.Code(err) {
		// After these, another node or a new token helps.
		case codes.Unavailable, codes.ResourceExhausted, codes.Unauthenticated:
			fmt.Println("resuming:", status.Convert(err).Message())
			time.Sleep(200 * time.Millisecond)
		default:
			return err
		}
	}
}

func watch(admin adminv1.AdminClient, nextRevision *uint64) error {
	stream, err := admin.Watch(authorized(), &adminv1.WatchRequest{From: *nextRevision})
	if err != nil {
		return err
	}
	for {
		response, err := stream.Recv()
		if err != nil {
			return err
		}
		// A node that lags behind the former one sends heartbeats with an earlier revision.
		*nextRevision = max(*nextRevision, response.Revision+1)
		if change := response.Change; change != nil {
			fmt.Printf("saw revision %d after %.2f s\n", response.Revision, time.Since(change.RecordedAt.AsTime()).Seconds())
		}
	}
}

func createAccount(admin adminv1.AdminClient, user string) {
	ctx, cancel := context.WithTimeout(authorized(), 30*time.Second)
	defer cancel()
	// Each retry has the same key, so the change is recorded once.
	ctx = metadata.AppendToOutgoingContext(ctx, "idempotency-key", rand.Text())
	account := &adminv1.SIPAccountInfo{User: user, Password: rand.Text()}
	if _, err := admin.CreateSIPAccount(ctx, &adminv1.CreateSIPAccountRequest{Account: account}); err != nil {
		fmt.Printf("failed %s: %v\n", user, err)
		return
	}
	fmt.Println("created", user)
}
