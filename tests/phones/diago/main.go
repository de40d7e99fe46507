// A phone with diago. ../README.md lists its commands.
package main

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/emiago/diago"
	"github.com/emiago/diago/media"
	"github.com/emiago/sipgo"
	"github.com/emiago/sipgo/sip"
	"github.com/zaf/g711"
)

const (
	wavHeaderOctets = 44
	frameSamples    = 160
	rtpPorts        = 14
)

// session has the methods that calls of both directions share.
type session interface {
	diago.DialogSession
	Hold(ctx context.Context) error
	Unhold(ctx context.Context) error
}

type phone struct {
	diago  *diago.Diago
	tone   []byte
	record *os.File

	user, password string

	session session
	media   *diago.DialogMedia
	// The tone pauses while keys are sent, as in a program that plays nothing while it dials.
	isDialling atomic.Bool
}

func main() {
	host := flag.String("host", "127.0.0.1", "own address")
	port := flag.Int("port", 0, "port for SIP")
	rtpPort := flag.Int("rtp-port", 0, "first port for RTP")
	transport := flag.String("transport", "udp", "udp or tcp")
	user := flag.String("user", "diago", "user of the own URI")
	registrar := flag.String("registrar", "", "address to register at")
	password := flag.String("password", "", "password of the account")
	play := flag.String("play", "", "WAV file to play")
	record := flag.String("record", "", "WAV file to write")
	flag.Parse()
	log, err := os.Create(*record + ".log")
	check(err)
	slog.SetDefault(slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug})))

	tone, err := os.ReadFile(*play)
	check(err)
	file, err := os.Create(*record)
	check(err)
	_, err = file.Write(tone[:wavHeaderOctets])
	check(err)
	media.RTPPortStart, media.RTPPortEnd = *rtpPort, *rtpPort+rtpPorts
	agent, err := sipgo.NewUA(sipgo.WithUserAgent(*user), sipgo.WithUserAgentHostname(*host))
	check(err)
	p := &phone{tone: g711.EncodeUlaw(tone[wavHeaderOctets:]), record: file, user: *user, password: *password}
	p.diago = diago.NewDiago(agent,
		diago.WithTransport(diago.Transport{Transport: *transport, BindHost: *host, BindPort: *port}),
		diago.WithMediaConfig(diago.MediaConfig{Codecs: []media.Codec{media.CodecAudioUlaw, media.CodecTelephoneEvent8000}}))
	check(p.diago.ServeBackground(context.Background(), p.answer))
	fmt.Println("ready")
	if *registrar != "" {
		go p.register(fmt.Sprintf("sip:%s@%s;transport=%s", *user, *registrar, *transport))
	}

	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		command, value, _ := strings.Cut(lines.Text(), " ")
		if command == "quit" {
			break
		}
		if err := p.run(command, value); err != nil {
			fmt.Printf("error %s: %v\n", command, err)
		}
	}
	if p.session != nil {
		_ = p.session.Hangup(context.Background())
	}
}

func check(err error) {
	if err != nil {
		fmt.Println("error", err)
		os.Exit(1)
	}
}

func (p *phone) run(command, value string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	if command == "call" {
		return withURI(value, p.invite)
	}
	if p.session == nil {
		return fmt.Errorf("there is no call")
	}
	switch command {
	case "digits":
		return p.dial(value)
	case "hold":
		return p.session.Hold(ctx)
	case "resume":
		return p.session.Unhold(ctx)
	case "transfer":
		return p.transfer(ctx, value)
	case "hangup":
		return p.session.Hangup(ctx)
	}
	return fmt.Errorf("unknown command")
}

// register keeps the phone registered.
func (p *phone) register(registrar string) {
	options := diago.RegisterOptions{Username: p.user, Password: p.password, OnRegistered: func() { fmt.Println("registered") }}
	check(withURI(registrar, func(uri sip.Uri) error { return p.diago.Register(context.Background(), uri, options) }))
}

// withURI sends a request to the target.
func withURI(target string, send func(sip.Uri) error) error {
	var uri sip.Uri
	if err := sip.ParseUri(target, &uri); err != nil {
		return err
	}
	err := send(uri)
	// sipgo reports that it listens a moment before its own requests can use the port.
	for attempt := 0; attempt < 50 && errors.Is(err, syscall.EADDRINUSE); attempt++ {
		time.Sleep(20 * time.Millisecond)
		err = send(uri)
	}
	return err
}

func (p *phone) invite(uri sip.Uri) error {
	dialog, err := p.diago.NewDialog(uri, diago.NewDialogOptions{})
	if err != nil {
		return err
	}
	med, err := dialog.Invite(context.Background(), diago.InviteClientOptions{OnRefer: p.follow, Username: p.user, Password: p.password})
	if err != nil {
		return err
	}
	if err := dialog.Ack(context.Background()); err != nil {
		return err
	}
	p.begin(dialog, med)
	return nil
}

func (p *phone) answer(dialog *diago.DialogServerSession) {
	med, err := dialog.Answer(diago.AnswerOptions{OnRefer: p.follow})
	if err != nil {
		fmt.Println("error", err)
		return
	}
	p.begin(dialog, med)
	// The call ends with this function.
	<-dialog.Context().Done()
}

// follow calls the target of a REFER.
func (p *phone) follow(dialog *diago.DialogClientSession) error {
	med, err := dialog.Invite(dialog.Context(), diago.InviteClientOptions{})
	if err != nil {
		return err
	}
	if err := dialog.Ack(dialog.Context()); err != nil {
		return err
	}
	p.begin(dialog, med)
	<-dialog.Context().Done()
	return nil
}

// begin plays the tone and records until the call ends.
func (p *phone) begin(dialog session, med *diago.DialogMedia) {
	p.session, p.media = dialog, med
	fmt.Println("established")
	go p.play(dialog.Context(), med)
	go p.listen(dialog.Context(), med)
	go func() {
		<-dialog.Context().Done()
		fmt.Println("ended 200")
	}()
}

func (p *phone) play(ctx context.Context, med *diago.DialogMedia) {
	writer, err := med.AudioWriter()
	for at := 0; ctx.Err() == nil; at = (at + frameSamples) % len(p.tone) {
		if err != nil || p.isDialling.Load() {
			// The writer keeps time by itself, except after an error: one comes while the media changes.
			time.Sleep(media.CodecAudioUlaw.SampleDur)
		}
		if !p.isDialling.Load() {
			_, err = writer.Write(p.tone[at : at+frameSamples])
		}
	}
}

func (p *phone) listen(ctx context.Context, med *diago.DialogMedia) {
	reader, err := med.AudioReader()
	buffer := make([]byte, media.RTPBufSize)
	for ctx.Err() == nil {
		var count int
		if count, err = reader.Read(buffer); err != nil {
			time.Sleep(media.CodecAudioUlaw.SampleDur)
			continue
		}
		samples := make([]byte, 0, 2*count)
		for _, octet := range buffer[:count] {
			samples = binary.LittleEndian.AppendUint16(samples, uint16(g711.DecodeUlawFrame(octet)))
		}
		if _, err := p.record.Write(samples); err != nil {
			fmt.Println("error", err)
			return
		}
	}
}

func (p *phone) dial(digits string) error {
	writer, err := p.media.AudioWriterDTMF()
	if err != nil {
		return err
	}
	p.isDialling.Store(true)
	defer p.isDialling.Store(false)
	for _, digit := range digits {
		if err := writer.WriteDTMF(digit); err != nil {
			return err
		}
		time.Sleep(100 * time.Millisecond)
	}
	return nil
}

func (p *phone) transfer(ctx context.Context, target string) error {
	var uri sip.Uri
	if err := sip.ParseUri(target, &uri); err != nil {
		return err
	}
	tell := func(status int) { fmt.Println("transferred", status) }
	switch dialog := p.session.(type) {
	case *diago.DialogClientSession:
		return dialog.ReferOptions(ctx, uri, diago.ReferClientOptions{OnNotify: tell})
	case *diago.DialogServerSession:
		return dialog.ReferOptions(ctx, uri, diago.ReferServerOptions{OnNotify: tell})
	}
	return fmt.Errorf("unknown kind of call")
}
