-- The attempts at a trunk after which the call has gone on to another trunk. They are among its attempts.
ALTER TABLE stats ADD COLUMN failovers BIGINT NOT NULL DEFAULT 0;

-- The trunks that a call has tried before its last one, each between spaces, as "id:status". The status 0 means no response.
ALTER TABLE calls ADD COLUMN failed_trunks TEXT;
ALTER TABLE refused_calls ADD COLUMN failed_trunks TEXT;

-- The earliest and the latest start among the calls that have a trunk in `failed_trunks`.
CREATE TABLE failover_spans (
    trunk_id TEXT NOT NULL,
    origin BIGINT NOT NULL,
    first_ns BIGINT NOT NULL,
    last_ns BIGINT NOT NULL,
    PRIMARY KEY (trunk_id, origin)
);
