//! The options that set the fields of an account.

use std::io::{self, BufRead as _};

use clap::Args;
use serde::Serialize;
use tandem_model::IdSuffix;

use crate::CliError;
use crate::client::Connection;
use crate::input::{Fields, List, from_options, list, map, pair};
use crate::names::identify_fields;

/// Fields of an account. An empty value removes a setting.
#[derive(Debug, Args, Serialize)]
pub struct AccountOptions {
    /// Password of the phones, of at least 10 characters; - reads it from standard input
    #[arg(long, alias = "auth-pass")]
    password: Option<String>,
    /// Name that other phones show
    #[arg(long)]
    name: Option<String>,
    /// Extension or phone number, such as 101
    #[arg(long)]
    number: Option<String>,
    /// Identity in rooms
    #[arg(long)]
    identity: Option<String>,
    /// Admit only phones at these addresses or networks; or any, or none
    #[arg(long, value_name = "NETWORKS", value_parser = List::<String>::parse_filter)]
    #[serde(serialize_with = "list")]
    allowed_addresses: Vec<List>,
    /// Allow outside calls only to these countries or prefixes, such as US,+4930; or any, or none
    #[arg(long, value_name = "DESTINATIONS", value_parser = List::<String>::parse_filter)]
    #[serde(serialize_with = "list")]
    allowed_destinations: Vec<List>,
    /// Trunk for calls to outside numbers
    #[arg(long = "outbound-trunk", value_name = "NAME|ID")]
    outbound_trunk_id: Option<String>,
    /// Countries and short codes whose calls pass all rules and limits, such as US,933; "" uses the trunk's country
    #[arg(long, value_name = "NUMBERS", value_parser = List::<String>::parse_or_empty)]
    #[serde(serialize_with = "list")]
    emergency_numbers: Vec<List>,
    /// Admit phones only at the gateways of this region
    #[arg(long)]
    region: Option<String>,
    /// Block the account, and end its calls; --disabled=false ends the block
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    disabled: Option<bool>,
    /// Attribute of the participant; may be repeated
    #[arg(long = "attribute", value_name = "NAME=VALUE", value_parser = pair)]
    #[serde(serialize_with = "map")]
    attributes: Vec<(String, String)>,
    /// Any text, for your application
    #[arg(long, value_name = "TEXT")]
    metadata: Option<String>,
    #[command(flatten)]
    #[serde(skip_serializing_if = "AccountLimits::is_unset")]
    limits: AccountLimits,
}

/// The limits on an account's calls to outside numbers.
#[derive(PartialEq, Default, Debug, Args, Serialize)]
struct AccountLimits {
    /// Most outside calls in a day (UTC); 0 restores the default of 100
    #[arg(long, value_name = "N")]
    calls_per_day: Option<u32>,
    /// Most minutes of outside calls in a day (UTC); 0 restores the default of 500
    #[arg(long, value_name = "N")]
    minutes_per_day: Option<u32>,
    /// Most concurrent outside calls; 0 restores the default of 5
    #[arg(long, value_name = "N")]
    concurrent_calls: Option<u32>,
    /// Most new outside calls in a second; 0 restores the default of 5
    #[arg(long, value_name = "N")]
    calls_per_second: Option<u32>,
}

impl AccountLimits {
    fn is_unset(&self) -> bool {
        *self == Self::default()
    }
}

impl AccountOptions {
    /// The given fields of an account.
    pub(super) fn fields(
        &self,
        user: Option<&str>,
        connection: &Connection,
    ) -> Result<Fields, CliError> {
        let mut fields = from_options(self, "tandem.admin.v1.SIPAccountInfo")?;
        identify_fields(connection, &mut fields, |_| false)?;
        fields.extend(user.map(|user| ("user".to_owned(), user.into())));
        if self.password.as_deref() == Some("-") {
            fields.insert("password".to_owned(), first_line_of_input()?.into());
        }
        Ok(fields)
    }
}

/// Does not wait for the end of the input, so that a person can type the line.
fn first_line_of_input() -> Result<String, CliError> {
    let mut line = Vec::new();
    io::stdin()
        .lock()
        .read_until(b'\n', &mut line)
        .and_then(|_| tandem_user_files::read_text(line.as_slice()))
        .map(|line| line.trim_end_matches(['\r', '\n']).to_owned())
        .map_err(|error| CliError::Input(format!("--password: standard input: {error}")))
}

/// Sets and returns a random password: 70 bits, without characters that look alike.
pub(super) fn generate_password(fields: &mut Fields) -> String {
    let password = IdSuffix::from_random(rand::random()).as_str().to_owned();
    fields.insert("password".to_owned(), password.as_str().into());
    password
}
