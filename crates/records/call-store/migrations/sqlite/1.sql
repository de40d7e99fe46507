-- docs/records.md describes the tables. A released migration never changes: add another one.

-- One row: a random number that names this database among the copies at other nodes.
CREATE TABLE identity (origin BIGINT NOT NULL);

-- Calls are inserted in blocks of some thousands, and each index of a random key begins with the block. So an insert
-- only touches the few pages of the last block, and a search makes one look-up in each block.
CREATE TABLE blocks (
    name TEXT NOT NULL,
    block BIGINT NOT NULL,
    calls BIGINT NOT NULL,
    first_started_ns BIGINT NOT NULL,
    last_started_ns BIGINT NOT NULL,
    PRIMARY KEY (name, block)
) WITHOUT ROWID;

CREATE TABLE calls (
    started_ns BIGINT NOT NULL,
    call_id TEXT NOT NULL,
    sip_call_id TEXT NOT NULL,
    direction TEXT NOT NULL,
    from_number TEXT NOT NULL,
    to_number TEXT NOT NULL,
    from_uri TEXT,
    to_uri TEXT,
    number_is_hidden BIGINT NOT NULL,
    country TEXT,
    trunk_id TEXT,
    rule_id TEXT,
    account_id TEXT,
    api_key TEXT,
    room TEXT,
    identity TEXT,
    agent TEXT,
    ringing_ns BIGINT,
    answered_ns BIGINT,
    ended_ns BIGINT NOT NULL,
    duration_ms BIGINT NOT NULL,
    end_is_estimated BIGINT NOT NULL,
    final_status BIGINT,
    reason TEXT,
    q850_cause BIGINT,
    mos DOUBLE PRECISION,
    attributes TEXT,
    node_id BIGINT NOT NULL,
    region TEXT NOT NULL,
    origin BIGINT NOT NULL,
    record BLOB NOT NULL,
    block BIGINT NOT NULL
);
CREATE UNIQUE INDEX calls_started ON calls (started_ns, call_id);
CREATE INDEX calls_id ON calls (block, call_id);
CREATE INDEX calls_sip_call_id ON calls (block, sip_call_id);
CREATE INDEX calls_from ON calls (block, ltrim(from_number, '+'));
CREATE INDEX calls_to ON calls (block, ltrim(to_number, '+'));
CREATE INDEX calls_identity ON calls (block, identity);
CREATE INDEX calls_trunk ON calls (block, trunk_id);

CREATE TABLE refused_calls (
    started_ns BIGINT NOT NULL,
    call_id TEXT NOT NULL,
    sip_call_id TEXT NOT NULL,
    direction TEXT NOT NULL,
    from_number TEXT NOT NULL,
    to_number TEXT NOT NULL,
    from_uri TEXT,
    to_uri TEXT,
    number_is_hidden BIGINT NOT NULL,
    country TEXT,
    trunk_id TEXT,
    rule_id TEXT,
    account_id TEXT,
    api_key TEXT,
    room TEXT,
    identity TEXT,
    agent TEXT,
    ringing_ns BIGINT,
    answered_ns BIGINT,
    ended_ns BIGINT NOT NULL,
    duration_ms BIGINT NOT NULL,
    end_is_estimated BIGINT NOT NULL,
    final_status BIGINT,
    reason TEXT,
    q850_cause BIGINT,
    mos DOUBLE PRECISION,
    attributes TEXT,
    node_id BIGINT NOT NULL,
    region TEXT NOT NULL,
    origin BIGINT NOT NULL,
    record BLOB NOT NULL,
    block BIGINT NOT NULL
);
CREATE UNIQUE INDEX refused_calls_started ON refused_calls (started_ns, call_id);
CREATE INDEX refused_calls_id ON refused_calls (block, call_id);
CREATE INDEX refused_calls_sip_call_id ON refused_calls (block, sip_call_id);
CREATE INDEX refused_calls_from ON refused_calls (block, ltrim(from_number, '+'));
CREATE INDEX refused_calls_to ON refused_calls (block, ltrim(to_number, '+'));
CREATE INDEX refused_calls_identity ON refused_calls (block, identity);
CREATE INDEX refused_calls_trunk ON refused_calls (block, trunk_id);

-- Answered calls that have not ended. They become records with an estimated end if their process is lost.
CREATE TABLE open_calls (
    call_id TEXT PRIMARY KEY,
    process BIGINT NOT NULL,
    record BLOB NOT NULL
);

-- The keys of erased calls, so that a late or repeated entry does not bring them back.
CREATE TABLE erased_calls (
    started_ns BIGINT NOT NULL,
    call_id TEXT NOT NULL,
    PRIMARY KEY (started_ns, call_id)
);

-- Each start of a node whose entries are here.
CREATE TABLE writers (
    process BIGINT PRIMARY KEY,
    origin BIGINT NOT NULL,
    node_id BIGINT NOT NULL,
    region TEXT NOT NULL,
    seen_ns BIGINT NOT NULL,
    longest_call_ns BIGINT NOT NULL
);

CREATE TABLE traces (
    started_ns BIGINT NOT NULL,
    call_id TEXT NOT NULL,
    has_failed BIGINT NOT NULL,
    written_ns BIGINT NOT NULL,
    trace BLOB NOT NULL,
    PRIMARY KEY (started_ns, call_id)
);
CREATE INDEX traces_age ON traces (has_failed, written_ns);

-- Sums for each minute and each hour. Every call counts once in each dimension.
CREATE TABLE stats (
    step_seconds BIGINT NOT NULL,
    dimension TEXT NOT NULL,
    start_seconds BIGINT NOT NULL,
    key TEXT NOT NULL,
    origin BIGINT NOT NULL,
    trunk_id TEXT NOT NULL,
    direction TEXT NOT NULL,
    attempts BIGINT NOT NULL,
    answered BIGINT NOT NULL,
    effective BIGINT NOT NULL,
    duration_ms BIGINT NOT NULL,
    pdd_us BIGINT NOT NULL,
    pdd_calls BIGINT NOT NULL,
    mos_thousandths BIGINT NOT NULL,
    mos_calls BIGINT NOT NULL,
    packets_received BIGINT NOT NULL,
    packets_lost BIGINT NOT NULL,
    first_word_ms BIGINT NOT NULL,
    first_word_calls BIGINT NOT NULL,
    peak BIGINT NOT NULL,
    PRIMARY KEY (step_seconds, dimension, start_seconds, key, origin, trunk_id, direction)
) WITHOUT ROWID;

CREATE TABLE recordings (
    id TEXT PRIMARY KEY,
    room TEXT NOT NULL,
    call_id TEXT NOT NULL,
    started_ns BIGINT NOT NULL,
    node_id BIGINT NOT NULL,
    origin BIGINT NOT NULL,
    entry TEXT NOT NULL
);
CREATE INDEX recordings_room ON recordings (room, id);
CREATE INDEX recordings_call ON recordings (call_id);

-- Anybody can cause these records, so they have a limit of their own.
CREATE INDEX refused_calls_strangers ON refused_calls (started_ns) WHERE trunk_id IS NULL AND account_id IS NULL;
