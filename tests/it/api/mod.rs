//! The documented library API.

mod guide;
mod library;
mod single_frames;
