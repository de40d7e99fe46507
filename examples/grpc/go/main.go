// Creates a trunk and a rule with LiveKit's SDK, and examines them with Tandem's Admin service.
package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/livekit/protocol/auth"
	"github.com/livekit/protocol/livekit"
	lksdk "github.com/livekit/server-sdk-go/v2"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/encoding/gzip"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	adminv1 "example/tandem/admin/v1"
)

const number = "+15105550100"

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	key, secret := os.Getenv("LIVEKIT_API_KEY"), os.Getenv("LIVEKIT_API_SECRET")
	sip := lksdk.NewSIPClient(os.Getenv("LIVEKIT_URL"), key, secret)
	token, err := auth.NewAccessToken(key, secret).SetSIPGrant(&auth.SIPGrant{Admin: true}).ToJWT()
	if err != nil {
		return err
	}
	connection, err := grpc.NewClient(cmp.Or(os.Getenv("TANDEM_GRPC"), "127.0.0.1:7882"),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		// A revision is never split, and may exceed the default of 4 MiB.
		grpc.WithDefaultCallOptions(grpc.UseCompressor(gzip.Name), grpc.MaxCallRecvMsgSize(64<<20)))
	if err != nil {
		return err
	}
	defer connection.Close()
	admin := adminv1.NewAdminClient(connection)

	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+token)

	rule, err := createRoute(ctx, sip)
	if err != nil {
		return err
	}
	defer sip.DeleteSIPTrunk(ctx, &livekit.DeleteSIPTrunkRequest{SipTrunkId: rule.TrunkIds[0]})
	defer sip.DeleteSIPDispatchRule(ctx, &livekit.DeleteSIPDispatchRuleRequest{SipDispatchRuleId: rule.SipDispatchRuleId})

	if err := explainCall(ctx, admin); err != nil {
		return err
	}
	if err := readTrunk(ctx, admin, rule.TrunkIds[0]); err != nil {
		return err
	}
	return createAccountTwice(ctx, admin)
}

func createRoute(ctx context.Context, sip *lksdk.SIPClient) (*livekit.SIPDispatchRuleInfo, error) {
	trunk := &livekit.SIPInboundTrunkInfo{Name: "office", Numbers: []string{number}}
	trunk, err := sip.CreateSIPInboundTrunk(ctx, &livekit.CreateSIPInboundTrunkRequest{Trunk: trunk})
	if err != nil {
		return nil, err
	}
	toLobby := &livekit.SIPDispatchRule_DispatchRuleDirect{
		DispatchRuleDirect: &livekit.SIPDispatchRuleDirect{RoomName: "lobby"},
	}
	rule := &livekit.SIPDispatchRuleInfo{
		Rule:     &livekit.SIPDispatchRule{Rule: toLobby},
		TrunkIds: []string{trunk.SipTrunkId},
	}
	return sip.CreateSIPDispatchRule(ctx, &livekit.CreateSIPDispatchRuleRequest{DispatchRule: rule})
}

func explainCall(ctx context.Context, admin adminv1.AdminClient) error {
	explained, err := admin.Explain(ctx, &adminv1.ExplainRequest{From: "+15105550123", To: number, Source: "127.0.0.1"})
	if err != nil {
		return err
	}
	fmt.Printf("A call to %s would %s the room %s\n", number, explained.Verdict, explained.RoomName)
	return nil
}

func readTrunk(ctx context.Context, admin adminv1.AdminClient, id string) error {
	found, err := admin.GetObjects(ctx, &adminv1.GetObjectsRequest{Id: id})
	if err != nil {
		return err
	}
	// Admin has its own type for LiveKit's message. Both have the same encoding.
	encoded, err := proto.Marshal(found.Objects[0].GetInboundTrunk())
	if err != nil {
		return err
	}
	var trunk livekit.SIPInboundTrunkInfo
	if err := proto.Unmarshal(encoded, &trunk); err != nil {
		return err
	}
	fmt.Printf("The trunk %s has the number %s\n", trunk.Name, trunk.Numbers[0])
	return nil
}

func createAccountTwice(ctx context.Context, admin adminv1.AdminClient) error {
	account := &adminv1.SIPAccountInfo{User: "example", Password: rand.Text()}
	request := &adminv1.CreateSIPAccountRequest{Account: account}
	created, err := admin.CreateSIPAccount(ctx, request)
	if err != nil {
		return err
	}
	defer admin.DeleteSIPAccount(ctx, &adminv1.DeleteSIPAccountRequest{SipAccountId: created.SipAccountId})

	var trailer metadata.MD
	_, err = admin.CreateSIPAccount(ctx, request, grpc.Trailer(&trailer))
	if status.Code(err) != codes.AlreadyExists {
		return err
	}
	fmt.Printf("The account %s exists already: %s\n", account.User, trailer.Get("reason")[0])
	return nil
}
