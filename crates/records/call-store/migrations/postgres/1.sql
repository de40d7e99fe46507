-- docs/records.md describes the tables. A released migration never changes: add another one.
-- The collation "C" orders texts by their octets, as Tandem does when it merges the answers of several nodes.

CREATE TABLE calls (
    started_ns BIGINT NOT NULL,
    call_id TEXT COLLATE "C" NOT NULL,
    sip_call_id TEXT COLLATE "C" NOT NULL,
    direction TEXT NOT NULL,
    from_number TEXT COLLATE "C" NOT NULL,
    to_number TEXT COLLATE "C" NOT NULL,
    from_uri TEXT,
    to_uri TEXT,
    number_is_hidden BIGINT NOT NULL,
    country TEXT,
    trunk_id TEXT COLLATE "C",
    rule_id TEXT,
    account_id TEXT,
    api_key TEXT,
    room TEXT,
    identity TEXT COLLATE "C",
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
    record BYTEA NOT NULL,
    PRIMARY KEY (started_ns, call_id)
);
CREATE INDEX calls_id ON calls (call_id);
CREATE INDEX calls_sip_call_id ON calls (sip_call_id);
CREATE INDEX calls_from ON calls (ltrim(from_number, '+'));
CREATE INDEX calls_to ON calls (ltrim(to_number, '+'));
CREATE INDEX calls_identity ON calls (identity);
CREATE INDEX calls_trunk ON calls (trunk_id, started_ns);

CREATE TABLE refused_calls (LIKE calls INCLUDING ALL);

-- Answered calls that have not ended. They become records with an estimated end if their process is lost.
CREATE TABLE open_calls (
    call_id TEXT COLLATE "C" PRIMARY KEY,
    process BIGINT NOT NULL,
    record BYTEA NOT NULL
);

-- The keys of erased calls, so that a late or repeated entry does not bring them back.
CREATE TABLE erased_calls (
    started_ns BIGINT NOT NULL,
    call_id TEXT COLLATE "C" NOT NULL,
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
    call_id TEXT COLLATE "C" NOT NULL,
    has_failed BIGINT NOT NULL,
    written_ns BIGINT NOT NULL,
    trace BYTEA NOT NULL,
    PRIMARY KEY (started_ns, call_id)
);
CREATE INDEX traces_age ON traces (has_failed, written_ns);

-- Sums for each minute and each hour. Every call counts once in each dimension.
CREATE TABLE stats (
    step_seconds BIGINT NOT NULL,
    dimension TEXT COLLATE "C" NOT NULL,
    start_seconds BIGINT NOT NULL,
    key TEXT COLLATE "C" NOT NULL,
    origin BIGINT NOT NULL,
    trunk_id TEXT COLLATE "C" NOT NULL,
    direction TEXT COLLATE "C" NOT NULL,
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
);

CREATE TABLE recordings (
    id TEXT COLLATE "C" PRIMARY KEY,
    room TEXT COLLATE "C" NOT NULL,
    call_id TEXT COLLATE "C" NOT NULL,
    started_ns BIGINT NOT NULL,
    node_id BIGINT NOT NULL,
    origin BIGINT NOT NULL,
    entry TEXT NOT NULL
);
CREATE INDEX recordings_room ON recordings (room, id);
CREATE INDEX recordings_call ON recordings (call_id);

-- Anybody can cause these records, so they have a limit of their own.
CREATE INDEX refused_calls_strangers ON refused_calls (started_ns) WHERE trunk_id IS NULL AND account_id IS NULL;
