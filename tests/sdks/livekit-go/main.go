// A client of LiveKit's unmodified Go SDK that repeats what it hears and reads.
//
// It joins ROOM as "gopher", publishes the audio of the participant PARTNER again, and returns its messages. Reads
// LIVEKIT_URL, LIVEKIT_API_KEY and LIVEKIT_API_SECRET. Ends when the partner has left.
package main

import (
	"log"
	"os"

	lksdk "github.com/livekit/server-sdk-go/v2"
	"github.com/pion/webrtc/v4"
)

func main() {
	partner := os.Getenv("PARTNER")
	opus := webrtc.RTPCodecCapability{MimeType: webrtc.MimeTypeOpus, ClockRate: 48000, Channels: 2}
	echo, err := webrtc.NewTrackLocalStaticRTP(opus, "echo", "echo")
	check(err)
	left := make(chan struct{})
	messages := make(chan []byte, 16)
	room, err := lksdk.ConnectToRoom(os.Getenv("LIVEKIT_URL"), lksdk.ConnectInfo{
		APIKey:              os.Getenv("LIVEKIT_API_KEY"),
		APISecret:           os.Getenv("LIVEKIT_API_SECRET"),
		RoomName:            os.Getenv("ROOM"),
		ParticipantIdentity: "gopher",
	}, &lksdk.RoomCallback{
		OnParticipantDisconnected: func(participant *lksdk.RemoteParticipant) {
			if participant.Identity() == partner {
				close(left)
			}
		},
		ParticipantCallback: lksdk.ParticipantCallback{
			OnTrackSubscribed: func(track *webrtc.TrackRemote, _ *lksdk.RemoteTrackPublication, from *lksdk.RemoteParticipant) {
				if from.Identity() == partner {
					go repeat(track, echo)
				}
			},
			OnDataReceived: func(data []byte, from lksdk.DataReceiveParams) {
				if from.SenderIdentity == partner {
					messages <- data
				}
			},
		},
	})
	check(err)
	_, err = room.LocalParticipant.PublishTrack(echo, &lksdk.TrackPublicationOptions{Name: "echo"})
	check(err)
	for {
		select {
		case message := <-messages:
			check(room.LocalParticipant.PublishData(message, lksdk.WithDataPublishReliable(true)))
		case <-left:
			room.Disconnect()
			return
		}
	}
}

func repeat(from *webrtc.TrackRemote, to *webrtc.TrackLocalStaticRTP) {
	for {
		packet, _, err := from.ReadRTP()
		if err != nil {
			return
		}
		check(to.WriteRTP(packet))
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
