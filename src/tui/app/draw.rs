//! Draws the entire screen: the header, the top view, the status and any dialogue.

use ratatui::{buffer::Buffer, layout::Rect};

use super::{App, status_bar};
use crate::tui::{
    message::draw_notes,
    prompt::{PromptKind, draw_prompt},
};

/// Draws the state into `buffer`, without decoding or changing anything.
pub fn draw(app: &App, buffer: &mut Buffer) {
    let (shared, view, frame) = (&app.shared, app.views.top(), app.frame());
    let (ui, areas) = (shared.draw_context(), &frame.areas);
    app.draw_header(buffer);
    app.draw_paste_field(buffer);
    if app.covers_panes() {
        status_bar::draw(app, &frame, buffer);
        view.draw(shared, &frame, buffer);
    } else {
        view.draw(shared, &frame, buffer);
        let label = view.message_label(shared);
        shared.panes.draw(ui, frame.content.side, label, frame.content.message, areas, buffer);
        if let Some(tree) = shared.noted_tree() {
            draw_notes(ui, tree, areas.notes, buffer);
        }
        status_bar::draw(app, &frame, buffer);
        shared.panes.draw_inspector(ui, areas.inspector, buffer);
    }
    if let Some(overlay) = &shared.overlay {
        overlay.draw(ui, buffer);
    }
    if let Some(prompt) = &shared.prompt {
        let mut ui = ui;
        if let (PromptKind::Start, Some(field)) = (prompt.kind, app.paste_field()) {
            // An error covers the tab bar above the field.
            ui.screen = Rect { y: 0, height: field.bottom(), ..field };
        }
        draw_prompt(ui, prompt, buffer);
    }
}
