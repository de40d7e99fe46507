-- Projects. The column is empty for the default project, which the indexes leave out.
ALTER TABLE calls ADD COLUMN project TEXT NOT NULL DEFAULT '';
ALTER TABLE refused_calls ADD COLUMN project TEXT NOT NULL DEFAULT '';
CREATE INDEX calls_project ON calls (project, started_ns) WHERE project <> '';
CREATE INDEX refused_calls_project ON refused_calls (project, started_ns) WHERE project <> '';
ALTER TABLE stats ADD COLUMN billed_minutes BIGINT NOT NULL DEFAULT 0;
