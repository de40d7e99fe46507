<recv response="100" optional="true"/>
<recv response="180" optional="true"/>
<recv response="183" optional="true"/>
<recv response="200" rrs="true"><action>
  <ereg regexp=".*" search_in="hdr" header="From:" assign_to="local"/>
  <ereg regexp=".*" search_in="hdr" header="To:" assign_to="remote"/>
  <!-- include target.xml -->
  <log message="set-up [$started] [clock_tick]"/>
</action></recv>
<!-- include ack.xml -->
<!-- include audio.xml -->
