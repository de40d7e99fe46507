// The media server of a carrier with ICE and DTLS-SRTP. It has only Opus, and returns every packet of audio.
//
//	webrtc-carrier offer|answer lite|full
//
// It writes its session description to the standard output, and reads the peer's from the standard input, each as one
// JSON string.
package main

import (
	"encoding/json"
	"io"
	"log"
	"net"
	"os"

	"github.com/pion/webrtc/v4"
)

var opus = webrtc.RTPCodecCapability{MimeType: webrtc.MimeTypeOpus, ClockRate: 48000, Channels: 2}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func newConnection(isLite bool) *webrtc.PeerConnection {
	var settings webrtc.SettingEngine
	settings.SetLite(isLite)
	settings.SetNetworkTypes([]webrtc.NetworkType{webrtc.NetworkTypeUDP4})
	settings.SetIncludeLoopbackCandidate(true)
	settings.SetIPFilter(net.IP.IsLoopback)
	// 1 is ice.MulticastDNSModeDisabled. Tests send nothing beyond the loopback.
	settings.SetICEMulticastDNSMode(1)
	// Tandem announces no SSRC, as is usual in SIP.
	settings.SetHandleUndeclaredSSRCWithoutAnswer(true)
	var media webrtc.MediaEngine
	codec := webrtc.RTPCodecParameters{RTPCodecCapability: opus, PayloadType: 111}
	check(media.RegisterCodec(codec, webrtc.RTPCodecTypeAudio))
	api := webrtc.NewAPI(webrtc.WithSettingEngine(settings), webrtc.WithMediaEngine(&media))
	return must(api.NewPeerConnection(webrtc.Configuration{}))
}

func echo(connection *webrtc.PeerConnection) {
	output := must(webrtc.NewTrackLocalStaticRTP(opus, "audio", "carrier"))
	must(connection.AddTrack(output))
	connection.OnTrack(func(input *webrtc.TrackRemote, _ *webrtc.RTPReceiver) {
		for {
			packet, _, err := input.ReadRTP()
			if err != nil {
				return
			}
			check(output.WriteRTP(packet))
		}
	})
}

// SIP has no trickle ICE, so the description waits for its candidates.
func write(connection *webrtc.PeerConnection, description webrtc.SessionDescription) {
	gathered := webrtc.GatheringCompletePromise(connection)
	check(connection.SetLocalDescription(description))
	<-gathered
	check(json.NewEncoder(os.Stdout).Encode(connection.LocalDescription().SDP))
}

func read(connection *webrtc.PeerConnection, kind webrtc.SDPType) {
	description := webrtc.SessionDescription{Type: kind}
	check(json.NewDecoder(os.Stdin).Decode(&description.SDP))
	check(connection.SetRemoteDescription(description))
}

func main() {
	connection := newConnection(os.Args[2] == "lite")
	echo(connection)
	if os.Args[1] == "offer" {
		write(connection, must(connection.CreateOffer(nil)))
		read(connection, webrtc.SDPTypeAnswer)
	} else {
		read(connection, webrtc.SDPTypeOffer)
		write(connection, must(connection.CreateAnswer(nil)))
	}
	// The call lasts until the test closes the input.
	must(io.Copy(io.Discard, os.Stdin))
}
