//! The verbs of a dispatch rule that is a phone menu (IVR).

use tandem_model::{MenuPolicy, MenuPrompt};
use tandem_ssml::SpokenText;

use crate::{Cue, Document, Gather, Play, Prompt, Verb};

/// How often a menu without a target for silence and wrong keys asks.
pub const MENU_ATTEMPTS: usize = 3;

impl From<&MenuPolicy> for Document {
    fn from(menu: &MenuPolicy) -> Self {
        let prompt = match menu.prompt() {
            MenuPrompt::Text(text) => {
                Prompt::Text(SpokenText::from_markup(text, menu.language(), None))
            }
            MenuPrompt::File(url) => Prompt::File(url.clone()),
        };
        let question = Verb::Gather(Box::new(Gather {
            cues: vec![Cue::Play(Play { prompt, times: 1 })],
            action: None,
            max_keys: 1,
            finish_keys: Box::default(),
            timeout: menu.timeout(),
            reports_empty: false,
            speech: None,
            menu_keys: String::from_iter(menu.keys().keys()).into(),
        }));
        let attempts = menu.otherwise().map_or(MENU_ATTEMPTS, |_| 1);
        let mut verbs = vec![question; attempts];
        verbs.push(Verb::LeaveMenu);
        verbs.into()
    }
}
