"""The SASL settings of brokers and applications. Each application is a user of the same name."""

from collections.abc import Iterable

MECHANISMS = ("PLAIN", "SCRAM-SHA-256")
PORT = 9094
PROTOCOL = "SASL_PLAINTEXT"
PASSWORD = "test-password"
# Short enough for every connection to re-authenticate several times in a round.
SESSION_MS = 12000
LOGIN_MODULES = {
    "PLAIN": "org.apache.kafka.common.security.plain.PlainLoginModule",
    "SCRAM-SHA-256": "org.apache.kafka.common.security.scram.ScramLoginModule",
}


def broker_settings(users: Iterable[str]) -> dict[str, object]:
    """Lists the users of PLAIN. Those of SCRAM are added to the running cluster."""
    listener = f"listener.name.{PROTOCOL.lower()}"
    logins = " ".join(f'user_{user}="{PASSWORD}"' for user in users)
    return {
        "sasl.enabled.mechanisms": ",".join(MECHANISMS),
        "connections.max.reauth.ms": SESSION_MS,
        f"{listener}.plain.sasl.jaas.config": f"{LOGIN_MODULES['PLAIN']} required {logins};",
        f"{listener}.scram-sha-256.sasl.jaas.config": f"{LOGIN_MODULES['SCRAM-SHA-256']} required;",
    }


def client_settings(library: str, user: str, mechanism: str) -> dict[str, str]:
    """The settings with which a client logs in."""
    common = {"security.protocol": PROTOCOL, "sasl.mechanism": mechanism}
    if library == "java":
        login = f'{LOGIN_MODULES[mechanism]} required username="{user}" password="{PASSWORD}";'
        return common | {"sasl.jaas.config": login}
    return common | {"sasl.username": user, "sasl.password": PASSWORD}
