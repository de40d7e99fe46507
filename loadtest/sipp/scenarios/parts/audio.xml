<nop><action>
  <assignstr assign_to="direction" value="sendrecv"/>
  <exec rtp_stream="tone.ulaw,-1,0"/>
</action></nop>
