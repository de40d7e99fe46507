// A minimal SIP bridge for LiveKit, as a substitute for livekit-sip, which `go install` cannot build.
//
// Usage: bridge ADDRESS:PORT. Reads LIVEKIT_URL, LIVEKIT_API_KEY and LIVEKIT_API_SECRET. Each caller joins the room
// named by the called number. The SIP side only suffices for tandem-rtcload: UDP without loss, PCMU, INVITE and BYE.
package main

import (
	"fmt"
	"log"
	"net"
	"net/netip"
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/livekit/protocol/logger"
	lksdk "github.com/livekit/server-sdk-go/v2"
)

var (
	calledNumber  = regexp.MustCompile(`^INVITE sip:([^@]+)@`)
	callID        = regexp.MustCompile(`(?m)^Call-ID: (\S+)`)
	audioPort     = regexp.MustCompile(`(?m)^m=audio (\d+)`)
	copiedHeaders = regexp.MustCompile(`(?m)^(Via|From|To|Call-ID|CSeq): [^\r]*`)
)

type request struct {
	text   string
	source *net.UDPAddr
	socket *net.UDPConn
}

func main() {
	// The default logger of the protocol package discards everything, so that logging does not count as set-up.
	lksdk.SetLogger(logger.GetLogger())
	socket := must(net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.MustParseAddrPort(os.Args[1]))))
	fmt.Println("SIP UDP", socket.LocalAddr())
	hangUps := map[string]chan struct{}{}
	buffer := make([]byte, 4096)
	for {
		length, source, err := socket.ReadFromUDP(buffer)
		if err != nil {
			log.Fatal(err)
		}
		received := request{string(buffer[:length]), source, socket}
		id := received.find(callID)
		switch method, _, _ := strings.Cut(received.text, " "); {
		case method == "INVITE" && hangUps[id] == nil:
			received.respond("100 Trying", "")
			hangUps[id] = make(chan struct{})
			go serve(received, hangUps[id])
		case method == "BYE" && hangUps[id] != nil:
			received.respond("200 OK", "")
			close(hangUps[id])
			delete(hangUps, id)
		}
	}
}

func serve(invite request, hangUp <-chan struct{}) {
	remote := &net.UDPAddr{IP: invite.source.IP, Port: must(strconv.Atoi(invite.find(audioPort)))}
	socket := must(net.DialUDP("udp", nil, remote))
	defer socket.Close()
	leave := joinRoom(invite.find(calledNumber), invite.find(callID), phone{socket})
	defer leave()
	local := socket.LocalAddr().(*net.UDPAddr)
	invite.respond("200 OK", fmt.Sprintf("v=0\r\no=- 1 1 IN IP4 %[1]s\r\ns=-\r\nc=IN IP4 %[1]s\r\nt=0 0\r\n"+
		"m=audio %[2]d RTP/AVP 0\r\na=rtpmap:0 PCMU/8000\r\n", local.IP, local.Port))
	<-hangUp
}

// find returns the first group of the pattern, or "" without a match.
func (r request) find(pattern *regexp.Regexp) string {
	if groups := pattern.FindStringSubmatch(r.text); groups != nil {
		return groups[1]
	}
	return ""
}

func (r request) respond(status, sdp string) {
	lines := []string{"SIP/2.0 " + status}
	for _, header := range copiedHeaders.FindAllString(r.text, -1) {
		if strings.HasPrefix(header, "To:") && !strings.Contains(header, ";tag=") {
			header += ";tag=bridge"
		}
		lines = append(lines, header)
	}
	if sdp != "" {
		lines = append(lines, fmt.Sprintf("Contact: <sip:%s>", r.socket.LocalAddr()), "Content-Type: application/sdp")
	}
	lines = append(lines, fmt.Sprint("Content-Length: ", len(sdp)), "", sdp)
	must(r.socket.WriteToUDP([]byte(strings.Join(lines, "\r\n")), r.source))
}

// must ends the program after an error, because the measurement is then invalid.
func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
