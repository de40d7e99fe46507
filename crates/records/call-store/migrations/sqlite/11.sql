-- The index of rooms. Nodes fill these tables in small steps, because CREATE INDEX would lock a large file for minutes.
CREATE TABLE calls_rooms (
    block BIGINT NOT NULL,
    room_hash BIGINT NOT NULL,
    started_ns BIGINT NOT NULL,
    PRIMARY KEY (block, room_hash, started_ns)
) WITHOUT ROWID;

CREATE TABLE refused_calls_rooms (
    block BIGINT NOT NULL,
    room_hash BIGINT NOT NULL,
    started_ns BIGINT NOT NULL,
    PRIMARY KEY (block, room_hash, started_ns)
) WITHOUT ROWID;

-- The value of `blocks.calls` when the block's rooms were last indexed.
CREATE TABLE indexed_blocks (
    name TEXT NOT NULL,
    block BIGINT NOT NULL,
    indexed_calls BIGINT NOT NULL,
    PRIMARY KEY (name, block)
) WITHOUT ROWID;

-- The number of a deleted block may be used again.
CREATE TRIGGER blocks_deleted AFTER DELETE ON blocks BEGIN
    UPDATE indexed_blocks SET indexed_calls = 0 WHERE name = OLD.name AND block = OLD.block;
END;
