//! Backs up a running cluster, verifies a backup, and creates a new cluster from it.

use std::fs::{self, File, OpenOptions, Permissions};
use std::io::{self, IsTerminal as _, Write};
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};
use std::path::Path;

use serde_json::{Value, json};
use tandem_call_store::RecordsBackup;
use tandem_cli::{CliError, Client, Progress, Terminal, record, show};
use tandem_consensus::save_journal;
use tandem_control_plane::{Summary, restore};
use tandem_trust::Directory;
use tokio::runtime::Builder;

use super::args::{BackupArgs, BackupCommand, RestoreArgs, VerifyArgs};
use super::backup_file::{BackupFile, is_standard_stream, temporary_copy};
use crate::config::Config;
use crate::managed::{Entry, NodeFiles, Overrides, load_for_restore, prepare};
use crate::private_data::SERVICE_USER;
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
    if is_standard_stream(file) {
        return write_to_stdout(args);
    }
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

/// Sends nothing before the backup is verified, because a pipe cannot be taken back. The summary goes to standard error.
fn write_to_stdout(args: &BackupArgs) -> Result<(), CliError> {
    let mut stdout = io::stdout().lock();
    if stdout.is_terminal() {
        let text = "a terminal would damage the backup: redirect the output to a file, and run `kubectl exec` or `docker exec` without -t";
        return Err(CliError::Input(text.to_owned()));
    }
    // Not `CliError::Write`, for which a closed pipe is no failure.
    let failed = |error| CliError::Input(format!("the backup cannot be written: {error}"));
    let mut copy = temporary_copy(&mut io::empty()).map_err(failed)?;
    let summary = fetch(args, copy.path())?;
    io::copy(&mut copy, &mut stdout)
        .and_then(|_| stdout.flush())
        .map_err(failed)?;
    show(
        &args.common.output,
        &summary,
        &mut Terminal::stderr(),
        record,
    )
}

/// Verifies a backup.
fn run_verify(args: &VerifyArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let summary = Progress::during("verifying", || verify(&args.file))
        .map_err(|error| file_error(&args.file, &error))?;
    show(&args.output, &summary, out, record)
}

/// Creates the data of the configured node from a backup.
pub(super) fn run_restore(args: &RestoreArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let file = args.config.as_deref();
    let overrides = Overrides {
        cluster_name: args.cluster_name.clone(),
        region: args.region.clone(),
        data_dir: args.data_dir.clone(),
        ..Overrides::default()
    };
    let mut config = load_for_restore(file, &overrides, args.init)?;
    check_user(args, &config.storage.dir)?;
    let backup = BackupFile::open(&args.file).map_err(|error| file_error(&args.file, &error))?;
    // Founding creates a missing key, which is not the one of the backup.
    let had_vault_key = config.secrets.key_env.is_some() || config.key_file().exists();
    if args.init {
        // The next `serve --init` goes on with this founding, and with the restored log.
        config = prepare(file, &overrides, Entry::Found)?.config;
    }
    private_data::restrict_new_files();
    let cluster = config.cluster.as_ref();
    let first = cluster.map(|cluster| (cluster.name.as_str(), member::own(&config, cluster)));
    let runtime = Builder::new_current_thread()
        .build()
        .map_err(|error| file_error(&args.file, &error))?;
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
    let records = config.records.resolved_dir(&config.storage);
    let records_left_out = Progress::during("restoring call records", || {
        backup.restore_records(&records, &config.node.region)
    })
    .map_err(|error| file_error(&records, &error))?;
    private_data::protect(&config).map_err(|error| file_error(&config.storage.dir, &error))?;
    let mut shown = summary_json(&backup, &summary);
    if left_out > 0 {
        shown["recordings_left_out"] = left_out.into();
    }
    if records_left_out > 0 {
        shown["call_records_left_out"] = records_left_out.into();
    }
    show(&args.output, &shown, out, record)?;
    // The remarks below are for people, and would break JSON or YAML.
    if !args.output.is_text() {
        return Ok(());
    }
    for remark in remarks(&config, &summary, had_vault_key, left_out) {
        writeln!(out, "{remark}")?;
    }
    if records_left_out > 0 {
        writeln!(
            out,
            "{records_left_out} call records are bound to other regions than {:?}, and were left out: to keep them, restore with --region",
            config.node.region
        )?;
    }
    writeln!(out, "next: tandem serve {}", node_options(args))?;
    Ok(())
}

/// The options that `restore` shares with `serve`, as they were given.
fn node_options(args: &RestoreArgs) -> String {
    let options = [
        args.init.then(|| "--init".to_owned()),
        args.config
            .as_ref()
            .map(|file| format!("--config {}", file.display())),
        args.data_dir
            .as_ref()
            .map(|dir| format!("--data-dir {}", dir.display())),
        args.region
            .as_ref()
            .map(|region| format!("--region {region}")),
        args.cluster_name
            .as_ref()
            .map(|name| format!("--cluster-name {name}")),
    ];
    Vec::from_iter(options.into_iter().flatten()).join(" ")
}

/// Keeps root from writing files that the service could not read. Handing them over afterwards would have root follow
/// paths that the service controls.
fn check_user(args: &RestoreArgs, dir: &Path) -> Result<(), CliError> {
    if !private_data::is_root_in_directory_of_service(dir) {
        return Ok(());
    }
    // The shell opens the backup, which usually only root may read.
    let input = if is_standard_stream(&args.file) {
        String::new()
    } else {
        format!(" <{}", args.file.display())
    };
    Err(CliError::Input(format!(
        "{} belongs to the user {SERVICE_USER}, who could not read the files of root: run `sudo -u {SERVICE_USER} tandem restore - {}{input}`",
        dir.display(),
        node_options(args)
    )))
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
fn remarks(config: &Config, summary: &Summary, had_vault_key: bool, left_out: u64) -> Vec<String> {
    let mut remarks = Vec::new();
    let key = config.key_file();
    let needed = summary.vault_key;
    if !had_vault_key {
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
            "{left_out} recordings are bound to other regions than {:?}, and were left out: see docs/applications/recordings.md",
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
        read_disk(dir, !args.no_records, &mut file).map_err(|error| file_error(dir, &error))?;
    } else {
        let path = if args.no_records {
            "/v1/backup?records=false"
        } else {
            "/v1/backup"
        };
        Client::new(&args.common.connection)?.download(path, &mut file)?;
    }
    file.sync_all()
        .map_err(|error| file_error(partial, &error))?;
    verify(partial).map_err(|error| file_error(partial, &error))
}

/// Writes a backup of the call records and the journal in a data directory. It has no index of recordings.
fn read_disk(dir: &Path, has_records: bool, backup: &mut File) -> io::Result<()> {
    private_data::restrict_new_files();
    let mut config = Config::default();
    dir.clone_into(&mut config.storage.dir);
    let cluster = NodeFiles::new(dir)
        .cluster_name()
        .map_err(io::Error::other)?;
    if has_records {
        let records = config.records.resolved_dir(&config.storage);
        RecordsBackup::write_from_dir(&records, backup).map_err(|error| {
            io::Error::other(format!(
                "the call records cannot be read: {error}; --no-records leaves them out"
            ))
        })?;
    }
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

/// Verifies all parts of a backup, and returns its summary.
fn verify(file: &Path) -> io::Result<Value> {
    let backup = BackupFile::open(file)?;
    Ok(summary_json(&backup, &backup.verify_log()?))
}

fn sync_folder(file: &Path) -> io::Result<()> {
    let folder = std::path::absolute(file)?;
    let folder = folder.parent().unwrap_or(&folder);
    File::open(folder)?.sync_all()
}

fn summary_json(backup: &BackupFile, summary: &Summary) -> Value {
    let mut shown = json!({
        "cluster": summary.cluster,
        "vault_key_id": summary.vault_key.map(|key| key.to_string()),
        "revision": summary.revision.0,
        "envelopes": summary.envelopes(),
        "call_records": backup.call_records(),
        "recordings": backup.recordings(),
        "bytes": backup.bytes(),
    });
    if summary.cut.revision.0 > 0 {
        shown["oldest_revision"] = summary.cut.revision.0.into();
    }
    shown
}

fn file_error(file: &Path, error: &dyn std::fmt::Display) -> CliError {
    CliError::Input(format!("{}: {error}", file.display()))
}
