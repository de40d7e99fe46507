//! Backs up a running cluster, verifies a backup, and creates a new cluster from it.

use std::fs::{self, File, OpenOptions, Permissions};
use std::io::{self, Write};
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};
use std::path::Path;

use serde_json::{Value, json};
use tandem_cli::{CliError, Client, Progress, record, show};
use tandem_consensus::save_journal;
use tandem_control_plane::{Summary, restore};
use tandem_trust::Directory;
use tokio::runtime::Builder;

use super::args::{BackupArgs, BackupCommand, RestoreArgs, VerifyArgs};
use super::backup_file::BackupFile;
use crate::config::{Config, load};
use crate::managed::{NodeFiles, load_for_restore};
use crate::{member, private_data, secrets};

/// File extension of a backup until it is complete.
const PARTIAL_EXTENSION: &str = "new";

pub(super) fn run(args: &BackupArgs, out: &mut dyn Write) -> Result<(), CliError> {
    match &args.command {
        Some(BackupCommand::Verify(args)) => run_verify(args, out),
        None => run_backup(args.file.as_ref().expect("clap requires it"), args, out),
    }
}

/// Writes a backup. An existing file is replaced only after the new one is verified.
fn run_backup(file: &Path, args: &BackupArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let partial = file.with_added_extension(PARTIAL_EXTENSION);
    let outcome = fetch(args, &partial).and_then(|summary| {
        fs::rename(&partial, file)
            // A rename survives a power failure only once its folder is synced.
            .and_then(|()| sync_folder(file))
            .map_err(|error| file_error(file, &error))?;
        Ok(summary)
    });
    if outcome.is_err() {
        // Only the error of the backup itself is reported.
        let _ = fs::remove_file(&partial);
    }
    show(&args.common.output, &outcome?, out, record)
}

/// Verifies a backup.
fn run_verify(args: &VerifyArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let summary = Progress::during("verifying", || verify(&args.file))
        .map_err(|error| file_error(&args.file, &error))?;
    show(&args.output, &summary, out, record)
}

/// Creates the data of the configured node from a backup.
pub(super) fn run_restore(args: &RestoreArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let config = if args.init {
        load_for_restore(&args.config)?
    } else {
        load(&args.config)?
    };
    private_data::restrict_new_files();
    let cluster = config.cluster.as_ref();
    let first = cluster.map(|cluster| (cluster.name.as_str(), member::own(&config, cluster)));
    let runtime = Builder::new_current_thread()
        .build()
        .map_err(|error| file_error(&args.file, &error))?;
    let backup = BackupFile::open(&args.file).map_err(|error| file_error(&args.file, &error))?;
    let dir = config.log_dir();
    let restored = Progress::during("restoring", || {
        runtime.block_on(restore(backup.log(), &dir, config.node.id, first))
    });
    let summary = restored.map_err(|error| file_error(&args.file, &error))?;
    if let Some(key) = summary.vault_key {
        secrets::note_restored_key(&config, key).map_err(|error| file_error(&dir, &error))?;
    }
    reset_trust(&config).map_err(|error| file_error(&config.trust_dir(), &error))?;
    // After the log, whose restore refuses the directory of an existing node.
    let left_out = Progress::during("restoring recordings", || {
        backup.restore_recordings(&config)
    })
    .map_err(|error| file_error(&config.storage.recording_index(), &error))?;
    private_data::protect(&config).map_err(|error| file_error(&config.storage.dir, &error))?;
    let mut shown = summary_json(&backup, &summary);
    if left_out > 0 {
        shown["recordings_left_out"] = left_out.into();
    }
    show(&args.output, &shown, out, record)?;
    // The remarks below are for people, and would break JSON or YAML.
    if !args.output.is_text() {
        return Ok(());
    }
    for remark in remarks(&config, &summary, left_out) {
        writeln!(out, "{remark}")?;
    }
    let file = args.config.display();
    let init = if args.init { " --init" } else { "" };
    writeln!(out, "next: tandem serve{init} --config {file}")?;
    Ok(())
}

/// Removes the keys that the directory has from the lost cluster. The restored one makes a new authority, so that it
/// refuses the lost nodes.
fn reset_trust(config: &Config) -> io::Result<()> {
    let directory = Directory::new(config.trust_dir());
    let was_managed = directory.is_managed();
    if config.trust_dir().exists() {
        fs::remove_dir_all(config.trust_dir())?;
    }
    if was_managed {
        directory.create_managed()?;
    }
    Ok(())
}

/// Steps and warnings for the operator before the node starts.
fn remarks(config: &Config, summary: &Summary, left_out: u64) -> Vec<String> {
    let mut remarks = Vec::new();
    let key = config.key_file();
    let needed = summary.vault_key;
    if config.secrets.key_env.is_none() && !key.exists() {
        let id = needed.map(|id| format!(" (id {id})")).unwrap_or_default();
        remarks.push(format!(
            "before the first start: copy the vault key of the lost nodes{id} to {}; without it, their passwords, PINs and API keys are lost",
            key.display()
        ));
    } else if let Some(needed) = needed
        && let Ok(vault) = secrets::existing_vault(config)
        && vault.ring().get(needed).is_none()
    {
        remarks.push(format!(
            "before the first start: the backup needs the vault key {needed}, and this node has {}: give it that key",
            vault.key_id()
        ));
    }
    // A cluster with its own authority gets a new one, which keeps the lost nodes out.
    let cluster = config.cluster.as_ref().filter(|one| !one.is_managed);
    if cluster.is_some_and(|cluster| cluster.name == summary.cluster) {
        remarks.push(format!(
            "the lost cluster has the same name, {:?}: set another cluster.name if one of its nodes may come back",
            summary.cluster
        ));
    }
    if left_out > 0 {
        remarks.push(format!(
            "{left_out} recordings are bound to other regions than {:?}, and were left out: see docs/recordings.md",
            config.node.region
        ));
    }
    remarks
}

/// Downloads a backup to a file that only its owner can read, syncs it to disk, and verifies it.
fn fetch(args: &BackupArgs, partial: &Path) -> Result<Value, CliError> {
    let _progress = Progress::start("backing up");
    let mut options = OpenOptions::new();
    let options = options.write(true).create(true).truncate(true).mode(0o600);
    let mut file = options
        .open(partial)
        .map_err(|error| file_error(partial, &error))?;
    // A leftover file keeps its old mode when it is opened.
    file.set_permissions(Permissions::from_mode(0o600))
        .map_err(|error| file_error(partial, &error))?;
    if let Some(dir) = &args.data_dir {
        read_disk(dir, &mut file).map_err(|error| file_error(dir, &error))?;
    } else {
        Client::new(&args.common.connection)?.download("/v1/backup", &mut file)?;
    }
    file.sync_all()
        .map_err(|error| file_error(partial, &error))?;
    verify(partial).map_err(|error| file_error(partial, &error))
}

/// Writes a backup of the journal in a data directory. It has no index of recordings.
fn read_disk(dir: &Path, backup: &mut File) -> io::Result<()> {
    private_data::restrict_new_files();
    let mut config = Config::default();
    dir.clone_into(&mut config.storage.dir);
    let cluster = NodeFiles::new(dir)
        .cluster_name()
        .map_err(io::Error::other)?;
    // Opening a journal cuts off an incomplete write, and the node may still be running. So a copy is opened.
    let copy = tempfile::tempdir()?;
    let journal = copy.path().join("journal");
    fs::create_dir(&journal)?;
    for file in fs::read_dir(config.log_dir().join("journal"))? {
        let file = file?;
        fs::copy(file.path(), journal.join(file.file_name()))?;
    }
    let saved = save_journal(copy.path(), &cluster)?;
    io::copy(&mut File::open(saved.file)?, backup).map(drop)
}

/// Verifies both parts of a backup, and returns its summary.
fn verify(file: &Path) -> io::Result<Value> {
    let backup = BackupFile::open(file)?;
    Ok(summary_json(&backup, &backup.verify_log()?))
}

fn sync_folder(file: &Path) -> io::Result<()> {
    let folder = std::path::absolute(file)?;
    let folder = folder.parent().unwrap_or(&folder);
    File::open(folder)?.sync_all()
}

fn summary_json(backup: &BackupFile<'_>, summary: &Summary) -> Value {
    json!({
        "cluster": summary.cluster,
        "vault_key_id": summary.vault_key.map(|key| key.to_string()),
        "revision": summary.revision.0,
        "envelopes": summary.revision.0,
        "recordings": backup.recordings(),
        "bytes": backup.bytes(),
    })
}

fn file_error(file: &Path, error: &dyn std::fmt::Display) -> CliError {
    CliError::Input(format!("{}: {error}", file.display()))
}
