-- The work of the speech recogniser and of speech servers.
ALTER TABLE stats ADD COLUMN transcription_ms BIGINT NOT NULL DEFAULT 0;
ALTER TABLE stats ADD COLUMN speech_characters BIGINT NOT NULL DEFAULT 0;
