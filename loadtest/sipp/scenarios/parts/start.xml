<nop><action><assignstr assign_to="started" value="[clock_tick]"/></action></nop>
