//! Projects.

mod settings;
mod table;
mod usage;

use std::io::Write;

use clap::{Args, Subcommand};
use tandem_wire::admin::{
    CreateProjectRequest, GetProjectRequest, ListProjectsRequest, ProjectLimits, ProjectNumbers,
    ProjectSettings, RequireReservationsRequest, UpdateProjectRequest,
};

use super::key;
use crate::CliError;
use crate::args::WriteArgs;
use crate::client::methods;
use crate::input::{List, entries};
use crate::output::show;
use crate::output::table::record;
use crate::style::Style;
use crate::view::View;
use settings::Settings;
use table::{COLUMNS, WIDE};

/// Commands for projects.
#[derive(Debug, Subcommand)]
pub enum ProjectCommand {
    /// Create a project, and print its first API key, an editor's
    Create(Box<CreateArgs>),
    /// List the projects
    List(View),
    /// Show a project's reserved numbers, carriers and limits
    Get(GetArgs),
    /// Change a project's name, domain, reserved numbers, carriers, regions or limits
    Update(Box<UpdateArgs>),
    /// Reject a project's new calls and requests; live calls go on
    Suspend(StateArgs),
    /// End a suspension
    Resume(StateArgs),
    /// End a project's calls, revoke its keys, and delete its trunks, rules and accounts, for ever
    Close(CloseArgs),
    /// Show the answered calls and minutes of each project in a month
    Usage(usage::UsageArgs),
    /// Let projects list only the numbers that are reserved for them
    RequireReservations(ReservationArgs),
}

/// A new project.
#[derive(Debug, Args)]
pub struct CreateArgs {
    /// A label for people
    name: String,
    /// Give the first key the form of Twilio's account SIDs
    #[arg(long)]
    twilio: bool,
    #[command(flatten)]
    settings: Settings,
    #[command(flatten)]
    write: WriteArgs,
}

/// The project to show.
#[derive(Debug, Args)]
pub struct GetArgs {
    /// Name or id of the project [default: that of the API key]
    id: Option<String>,
    #[command(flatten)]
    view: View,
}

/// A change of a project.
#[derive(Debug, Args)]
pub struct UpdateArgs {
    /// Name or id of the project
    id: String,
    /// A label for people
    #[arg(long)]
    name: Option<String>,
    /// Reserve these numbers, prefixes and ranges too, and keep the others
    #[arg(long, value_name = "NUMBERS")]
    add_numbers: Vec<List>,
    /// Stop reserving these, and keep the others
    #[arg(long, value_name = "NUMBERS")]
    remove_numbers: Vec<List>,
    #[command(flatten)]
    settings: Settings,
    #[command(flatten)]
    write: WriteArgs,
}

/// The project whose state changes.
#[derive(Debug, Args)]
pub struct StateArgs {
    /// Name or id of the project
    id: String,
    #[command(flatten)]
    write: WriteArgs,
}

/// The project to close.
#[derive(Debug, Args)]
pub struct CloseArgs {
    /// Confirm that this cannot be undone
    #[arg(long, required = true)]
    yes: bool,
    #[command(flatten)]
    state: StateArgs,
}

/// Whether reservations are required.
#[derive(Debug, Args)]
pub struct ReservationArgs {
    /// Give each number to the first project that lists it again
    #[arg(long)]
    off: bool,
    #[command(flatten)]
    write: WriteArgs,
}

pub(crate) fn run(command: ProjectCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        ProjectCommand::Create(args) => create(*args, out),
        ProjectCommand::List(view) => list(&view, out),
        ProjectCommand::Get(args) => get(args, out),
        ProjectCommand::Update(args)
            if !args.add_numbers.is_empty() || !args.remove_numbers.is_empty() =>
        {
            update_numbers(*args, out)
        }
        ProjectCommand::Update(args) => update(
            args.id,
            args.settings.into_wire(args.name),
            &args.write,
            out,
        ),
        ProjectCommand::Suspend(args) => set_state(args, "suspended", out),
        ProjectCommand::Resume(args) => set_state(args, "active", out),
        ProjectCommand::Close(args) => set_state(args.state, "closed", out),
        ProjectCommand::Usage(args) => usage::run(&args, out),
        ProjectCommand::RequireReservations(args) => require_reservations(&args, out),
    }
}

fn create(args: CreateArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let request = CreateProjectRequest {
        settings: Some(args.settings.into_wire(Some(args.name))),
        twilio_form: args.twilio,
    };
    let created = args
        .write
        .client()?
        .call(&methods::CREATE_PROJECT, &request)?;
    let project = created.project.clone().unwrap_or_default();
    let output = &args.write.common.output;
    show(output, created.json(), out, |_| {
        key::exports(&project.first_key, &created.secret, args.twilio)
    })?;
    if output.is_text() {
        Style::Dim.report(
            "note",
            format!(
                "created {}; store the secret now: it is never shown again",
                project.id
            ),
        );
    }
    Ok(())
}

fn list(view: &View, out: &mut dyn Write) -> Result<(), CliError> {
    view.show(
        &methods::LIST_PROJECTS,
        &ListProjectsRequest::default(),
        out,
        |output, list| output.table(COLUMNS, WIDE, &list.items),
    )
}

fn get(args: GetArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let request = GetProjectRequest {
        id: args.id.unwrap_or_default(),
    };
    args.view
        .show(&methods::GET_PROJECT, &request, out, |_, project| {
            record(project.json())
        })
}

fn set_state(args: StateArgs, state: &str, out: &mut dyn Write) -> Result<(), CliError> {
    let settings = ProjectSettings {
        state: Some(state.to_owned()),
        ..ProjectSettings::default()
    };
    update(args.id, settings, &args.write, out)
}

fn update(
    id: String,
    settings: ProjectSettings,
    write: &WriteArgs,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let request = UpdateProjectRequest {
        id,
        settings: Some(settings),
    };
    let project = write.client()?.call(&methods::UPDATE_PROJECT, &request)?;
    show(&write.common.output, project.json(), out, |_| {
        record(project.json())
    })
}

fn update_numbers(args: UpdateArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let mut others = args.settings.into_wire(args.name);
    others
        .limits
        .take_if(|limits| *limits == ProjectLimits::default());
    if others != ProjectSettings::default() {
        return Err(CliError::new(
            "--add-numbers and --remove-numbers cannot be combined with other settings",
            "change those with a second command, or use `tandem apply`",
        ));
    }
    let request = ProjectNumbers {
        project: args.id,
        add: entries(&args.add_numbers),
        remove: entries(&args.remove_numbers),
    };
    let answer = args
        .write
        .client()?
        .call(&methods::UPDATE_PROJECT_NUMBERS, &request)?;
    show(&args.write.common.output, answer.json(), out, |_| {
        format!(
            "saved {}; reserved numbers: {}\n",
            answer.id, answer.number_count
        )
    })
}

fn require_reservations(args: &ReservationArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let request = RequireReservationsRequest {
        required: !args.off,
    };
    let answer = args
        .write
        .client()?
        .call(&methods::REQUIRE_RESERVATIONS, &request)?;
    let text = if args.off {
        "a number belongs to the first project that lists it\n"
    } else {
        "projects can list only reserved numbers\n"
    };
    show(&args.write.common.output, answer.json(), out, |_| {
        text.to_owned()
    })
}
