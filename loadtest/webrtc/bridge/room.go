package main

import (
	"net"
	"os"

	media "github.com/livekit/media-sdk"
	"github.com/livekit/media-sdk/g711"
	"github.com/livekit/media-sdk/mixer"
	"github.com/livekit/media-sdk/opus"
	"github.com/livekit/media-sdk/rtp"
	"github.com/livekit/protocol/logger"
	lksdk "github.com/livekit/server-sdk-go/v2"
	"github.com/pion/webrtc/v4"
)

const (
	phoneRate = 8000
	roomRate  = 48000
)

// joinRoom connects a caller's audio to a room, with the codecs, resampler and mixer that livekit-sip uses.
func joinRoom(name, identity string, caller phone) (leave func()) {
	stream := rtp.NewSeqWriter(caller).NewStream(0, phoneRate)
	toCaller := media.ResampleWriter(g711.EncodeULaw(rtp.NewMediaStreamOut[g711.ULawSample](stream, phoneRate)), roomRate)
	mix := must(mixer.NewMixer(toCaller, rtp.DefFrameDur, 1))
	callback := lksdk.NewRoomCallback()
	callback.OnTrackSubscribed = func(track *webrtc.TrackRemote, _ *lksdk.RemoteTrackPublication, _ *lksdk.RemoteParticipant) {
		go mixTrack(track, mix)
	}
	room := must(lksdk.ConnectToRoom(os.Getenv("LIVEKIT_URL"), lksdk.ConnectInfo{
		APIKey:              os.Getenv("LIVEKIT_API_KEY"),
		APISecret:           os.Getenv("LIVEKIT_API_SECRET"),
		RoomName:            name,
		ParticipantIdentity: identity,
		ParticipantKind:     lksdk.ParticipantSIP,
	}, callback))
	track := must(webrtc.NewTrackLocalStaticSample(webrtc.RTPCodecCapability{MimeType: webrtc.MimeTypeOpus}, "audio", "phone"))
	must(room.LocalParticipant.PublishTrack(track, &lksdk.TrackPublicationOptions{Name: identity}))
	encoder := must(opus.Encode(media.FromSampleWriter[opus.Sample](track, roomRate, rtp.DefFrameDur), 1, logger.GetLogger()))
	go caller.copyTo(g711.DecodeULaw(media.ResampleWriter(encoder, phoneRate)))
	return func() {
		room.Disconnect()
		mix.Stop()
	}
}

func mixTrack(track *webrtc.TrackRemote, mix *mixer.Mixer) {
	input := mix.NewInput()
	defer mix.RemoveInput(input)
	decoder := must(opus.Decode(input, 1, logger.GetLogger()))
	// The loop always ends with an error, when the track ends.
	_ = rtp.HandleLoop(track, rtp.NewNopCloser(rtp.NewMediaStreamIn[opus.Sample](decoder)))
}

// phone is the RTP socket of a call.
type phone struct{ *net.UDPConn }

func (p phone) String() string { return "phone" }

func (p phone) WriteRTP(header *rtp.Header, payload []byte) (int, error) {
	return p.Write(append(must(header.Marshal()), payload...))
}

// copyTo passes on the caller's audio until the socket is closed.
func (p phone) copyTo(writer g711.ULawWriter) {
	defer writer.Close()
	buffer := make([]byte, 1500)
	var packet rtp.Packet
	for {
		length, err := p.Read(buffer)
		if err != nil || packet.Unmarshal(buffer[:length]) != nil || writer.WriteSample(packet.Payload) != nil {
			return
		}
	}
}
