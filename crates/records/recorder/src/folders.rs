//! Creates the folders of audio files, and removes those that a project no longer uses. All functions block.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use tandem_model::ProjectId;
use tandem_tasks::lock;

/// The most folders above a project's file. Creating thousands would hold up the recordings of others.
const MAX_DEPTH: usize = 32;

/// The directory of the audio files.
pub(crate) struct Folders {
    dir: PathBuf,
    /// Keeps a new folder from being removed before it has its file.
    changing: Mutex<()>,
}

impl Folders {
    pub(crate) fn new(dir: PathBuf) -> Self {
        Self {
            dir: std::path::absolute(&dir).unwrap_or(dir),
            changing: Mutex::default(),
        }
    }

    /// Creates a file and its folders, and never replaces another. Also returns its absolute path.
    pub(crate) fn create(&self, project: ProjectId, name: &str) -> io::Result<(File, PathBuf)> {
        if !project.is_default() && name.matches('/').count() > MAX_DEPTH {
            return Err(io::Error::other(format!(
                "its path has more than {MAX_DEPTH} folders"
            )));
        }
        let path = self.dir.join(name);
        let folder = path.parent().expect("the file is in a directory");
        let created = {
            let _changing = lock(&self.changing);
            fs::create_dir_all(folder).and_then(|()| File::create_new(&path))
        };
        let file = created.inspect_err(|_| self.prune(project, &path))?;
        // The name of a new file survives a crash only after its folder has been synced.
        File::open(folder)?.sync_all()?;
        Ok((file, path))
    }

    /// Removes the empty folders between a removed file and its project's folder, because no budget counts them any more.
    pub(crate) fn prune(&self, project: ProjectId, file: &Path) {
        let top = self.dir.join(project.to_string());
        let _changing = lock(&self.changing);
        let folders = file
            .ancestors()
            .skip(1)
            .take_while(|folder| folder.starts_with(&top) && *folder != top);
        for folder in folders {
            // Fails for a folder that still has files.
            let _ = fs::remove_dir(folder);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_empty_folders_are_pruned() {
        let dir = tempfile::tempdir().unwrap();
        let folders = Folders::new(dir.path().to_owned());
        let project = ProjectId::from_random(1);
        let [kept, removed] = ["a/kept", "a/b/c/removed"]
            .map(|name| folders.create(project, &project.qualify(name)).unwrap().1);
        fs::remove_file(&removed).unwrap();
        folders.prune(project, &removed);
        assert!(kept.exists() && !kept.with_file_name("b").exists());
    }
}
