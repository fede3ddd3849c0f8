//! The meaning of and advice for an error code, given the response that has it.

use super::ErrorCode;
use crate::protocol::schema::{ApiKey, error_codes::*};

/// What Kafka sends in place of the reason for UNKNOWN_SERVER_ERROR, which it only logs.
const WITHHELD_REASON: &str =
    "The server experienced an unexpected error when processing the request.";

/// Two sentences about an error code. Both are empty if the code is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ErrorTexts {
    pub meaning: &'static str,
    pub advice: &'static str,
}

impl ErrorCode {
    /// The texts for this code in a response of `api` that has the ErrorMessage `message`.
    pub(crate) fn texts(self, api: ApiKey, message: Option<&str>) -> ErrorTexts {
        match (api, self.0) {
            // The checks are those of `KafkaApis.handleApiVersionsRequest`.
            (ApiKey::API_VERSIONS, INVALID_REQUEST) => ErrorTexts {
                meaning: "The request's ClientSoftwareName or ClientSoftwareVersion is invalid, \
                          or it has only one of ClusterId and NodeId.",
                advice: "Use only letters, digits, '.' and '-' in the first two, and send both \
                         ids or neither.",
            },
            (ApiKey::API_VERSIONS, REBOOTSTRAP_REQUIRED) => ErrorTexts {
                meaning: "The request's ClusterId and NodeId are not those of this node.",
                advice: "Send null and -1 until Metadata has given them; if it has, reconnect \
                         through bootstrap.servers.",
            },
            (ApiKey::CONSUMER_GROUP_HEARTBEAT, GROUP_ID_NOT_FOUND) => ErrorTexts {
                meaning: "The group does not exist, or is of another type and cannot become a \
                          consumer group.",
                advice: "Correct what ErrorMessage names, or use another group id.",
            },
            _ => {
                let has_reason = message.is_some_and(|message| message != WITHHELD_REASON);
                let advice = if has_reason { self.advice_beside_reason() } else { self.advice() };
                ErrorTexts {
                    meaning: self.meaning().unwrap_or_default(),
                    advice: advice.unwrap_or_default(),
                }
            }
        }
    }

    /// The advice without its pointer to a server's log.
    fn advice_beside_reason(self) -> Option<&'static str> {
        match self.0 {
            UNKNOWN_SERVER_ERROR => Some("Retrying helps only if the failure was transient."),
            INVALID_REGISTRATION => Some("Correct what ErrorMessage names, and restart the node."),
            GROUP_DELETION_FAILED => {
                Some("Correct what ErrorMessage names, and delete the group again.")
            }
            _ => self.advice(),
        }
    }
}
