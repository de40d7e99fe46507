//! Kills the writing process, or cuts the power of its disk. Afterwards the log must contain every acknowledged entry.

mod support;

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Command;

use support::writer::{Acknowledged, Writer, verify, write_until_killed};
use tempfile::{TempDir, tempdir};

/// Runs in a process of its own, which the other tests start.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "the writer that the other tests start and kill"]
async fn writer_process() {
    write_until_killed().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn acknowledged_entries_survive_kill() {
    let dir = tempdir().expect("a directory");
    let mut acknowledged = Acknowledged::new();
    for round in 0..rounds(20) {
        let mut writer = Writer::start(dir.path(), round);
        writer.read(moment(round, 600), &mut acknowledged);
        writer.kill(&mut acknowledged);
        verify(dir.path(), &mut acknowledged).await;
    }
}

/// Writes enough data to purge the log several times and to reuse its segments.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs root, loop devices, mkfs.ext4 and Python"]
async fn acknowledged_entries_survive_power_cut() {
    let Some(disk) = Disk::new() else {
        eprintln!("SKIPPED: a power cut needs root, loop devices, mkfs.ext4 and python3");
        return;
    };
    let mut acknowledged = Acknowledged::new();
    for round in 0..rounds(8) {
        disk.mount();
        let mut writer = Writer::start(&disk.log(), round);
        writer.read(moment(round, 2_000), &mut acknowledged);
        disk.cut_power();
        writer.stop(&mut acknowledged);
        disk.unmount();

        disk.mount();
        verify(&disk.log(), &mut acknowledged).await;
        disk.unmount();
    }
}

/// Number of crashes: `TANDEM_TEST_CRASHES`, or a default that suits a test run.
fn rounds(few: u64) -> u64 {
    let wanted = std::env::var("TANDEM_TEST_CRASHES").ok();
    wanted.map_or(few, |count| count.parse().expect("a number"))
}

/// Number of acknowledgements before a crash. Differs for each round, and starts with 1.
fn moment(round: u64, most: usize) -> usize {
    let spread = usize::try_from(round * 7919).expect("small") % most;
    1 + spread
}

/// An ext4 file system on a loop device whose power can be cut.
struct Disk {
    dir: TempDir,
}

impl Disk {
    fn new() -> Option<Self> {
        let disk = Self {
            dir: tempdir().ok()?,
        };
        std::fs::create_dir(disk.mountpoint()).ok()?;
        File::create(disk.image()).ok()?.set_len(1 << 30).ok()?;
        let made = run("mkfs.ext4", &[Path::new("-q"), &disk.image()]);
        let mounted = made && disk.try_mount();
        let can_cut = mounted && run("python3", &[Path::new("--version")]);
        if mounted {
            disk.unmount();
        }
        can_cut.then_some(disk)
    }

    fn mount(&self) {
        assert!(self.try_mount(), "mounted");
    }

    fn try_mount(&self) -> bool {
        let options = [
            Path::new("-o"),
            Path::new("loop"),
            &self.image(),
            &self.mountpoint(),
        ];
        run("mount", &options)
    }

    fn unmount(&self) {
        assert!(run("umount", &[&self.mountpoint()]), "unmounted");
    }

    fn cut_power(&self) {
        let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/power_cut.py");
        assert!(run("python3", &[&script, &self.mountpoint()]), "cut");
    }

    fn image(&self) -> PathBuf {
        self.dir.path().join("image")
    }

    fn mountpoint(&self) -> PathBuf {
        self.dir.path().join("mounted")
    }

    fn log(&self) -> PathBuf {
        self.mountpoint().join("log")
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        // A failed test leaves the file system mounted. Otherwise there is nothing to unmount.
        let _ = Command::new("umount").arg(self.mountpoint()).output();
    }
}

fn run(program: &str, arguments: &[&Path]) -> bool {
    let output = Command::new(program).args(arguments).output();
    output.is_ok_and(|output| output.status.success())
}
