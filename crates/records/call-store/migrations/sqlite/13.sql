-- The calls of which another node may have written a record too, until this node has compared them.
CREATE TABLE unchecked_calls (
    started_ns BIGINT NOT NULL,
    call_id TEXT NOT NULL,
    PRIMARY KEY (started_ns, call_id)
) WITHOUT ROWID;
