//! A config that Kafka defines loses the credentials in its value.

use serde_json::{Value as Json, json};

use crate::support::{
    payload::{decoded, encoded},
    random::Random,
};

const NAME: &str = "sasl.oauthbearer.token.endpoint.url";

/// What each message with configs shows for `value`.
fn shown(value: &str) -> [Json; 3] {
    let config = json!({"Name": NAME, "Value": value});
    let resources = json!([{"Configs": [config]}]);
    [
        ("AlterConfigsRequest", 1, json!({"Resources": resources}), "/Resources/0/Configs/0/Value"),
        ("DescribeConfigsResponse", 4, json!({"Results": resources}), "/Results/0/Configs/0/Value"),
        ("ConfigRecord", 0, config, "/Value"),
    ]
    .map(|(name, version, values, path)| {
        let (_, line) = decoded(name, version, &encoded(name, version, &values));
        line["value"].pointer(path).unwrap().clone()
    })
}

#[test]
fn the_user_information_and_the_values_of_parameters_are_masked() {
    let mut random = Random(1);
    for url in [
        "https://***@idp.example.com:8443/token",
        "redis://***@cache",
        "Group:ops,https://***@idp",
        "User:svc,https://***@idp",
        "${env:SCHEME}://***@idp/token",
        "${env:URL}?secret=***",
        "${file:/etc/idp.properties:url}/token?id=***&secret=***",
        "${env:JDBC_URL};user=***;password=***",
        "${env:URL}&secret=***",
        "${env:URL}#access_token=***",
        "${file:/etc/my dir/idp:host}:8443/${env:REALM}?secret=***",
        "${URL}/users/keys?filter[a]=***&token=***",
        "x=${env:URL}?secret=***",
        "${file:${env:DIR}/idp:url};ssl;password=***",
        "<scheme>://***@idp/token",
        "https://bucket/jwks?X-Amz-Signature=***&key=***",
        "Endpoint=sb://ns/;SharedAccessKeyName=***;SharedAccessKey=***",
        "jdbc:sqlserver://db:1433;user=***;password=***",
    ] {
        for separator in ["", ":", ":1234/", "/", "%40", "=", "$", "\\"] {
            let secret = random.word() + separator + &random.word();
            assert_eq!(shown(&url.replace("***", &secret)), [url; 3], "{secret}");
        }
    }
}

#[test]
fn a_password_may_have_the_delimiters_of_a_url() {
    for password in
        ["a@b", "a://b", "a=b://c", "a,b://c", "a@c|b://c", "a;b://c", "a#b", "a?b", "a;b", "a&b"]
    {
        assert_eq!(shown(&format!("https://me:{password}@idp/keys")), ["https://***@idp/keys"; 3]);
        assert_eq!(
            shown(&format!("https://idp?key={password}")).map(|it| it.to_string().contains('b')),
            [false; 3]
        );
    }
}

#[test]
fn a_list_of_urls_loses_all_up_to_its_last_user_information() {
    for list in ["https://a:b@one,https://c:d@two", "https://one|https://c:d@two"] {
        assert_eq!(shown(list), ["https://***@two"; 3]);
    }
}

#[test]
fn a_value_with_a_credential_in_another_form_is_masked_whole() {
    let mut random = Random(2);
    for form in [
        "jdbc:oracle:thin:svc/***@db:1521/orders",
        "svc:***@db",
        "0123456789abcdef***@ingest.example.com",
        "dGhpc2lzYXNlY3JldD***==@ingest.example.com",
        "glpat-***@git.example.com",
        "***%3D@[2001:db8::1]:8088",
        "***@${env:HOST}",
        "jdbc:sqlserver://db:1433; UID=sa; PWD=***",
        "jdbc:sqlserver://db:1433; user=sa; accessToken=***",
        "Endpoint=sb://ns/; SharedAccessSignature=***",
        "host=db user=svc passwd=***",
        "{\"pwd\":\"***\"}",
        "user: svc, api_key: ***",
        "Authorization: Bearer ***",
        "User: svc, password=***",
        "jdbc:db2://db:50000/orders:password=***",
        "idp/keys?token=***",
        "{\"password\":\"***==\"}",
        "{\"password\":\"***\"}",
        "secret key=***",
        "password: ***, mode=x",
        "${LOGIN:svc:***@db}",
        "https://idp/keys?***",
        "https://svc:two ***@idp",
        "https://svc:a@b ***@idp",
        "https://idp?key=two ***",
        "https://idp?id=1&key= ***",
        "jdbc:sqlserver://db;user=svc;password={two ***}",
        "svc:***@db,https://a:b@idp",
        "${URL}/users/a@example.com/keys?token=***",
    ] {
        let value = form.replace("***", &random.word());
        assert_eq!(shown(&value), ["***"; 3], "{value}");
    }
}

#[test]
fn the_default_value_of_a_variable_is_searched_too() {
    for (value, masked) in [
        ("${URL:https://kafka:Harbour9@idp/token}", "${URL:https://***@idp/token}"),
        ("${env:URL:-https://idp/token?key=Harbour9}", "${env:URL:-https://idp/token?key=***"),
    ] {
        assert_eq!(shown(value), [masked; 3]);
    }
}

#[test]
fn the_length_of_a_value_is_no_sign_of_a_credential_in_a_malformed_message() {
    let shown = |value: &str| {
        let config = json!({"Name": "ssl.keystore.location", "Value": value});
        let values = json!({"Topics": [{"Name": "t", "Configs": [config]}]});
        let bytes = encoded("CreateTopicsRequest", 7, &values);
        let (_, line) = decoded("CreateTopicsRequest", 7, &bytes[..bytes.len() - 2]);
        line["value"].pointer("/Topics/0/Configs/0/Value").unwrap().clone()
    };
    for len in 1..150 {
        let word = "x".repeat(len);
        assert_eq!(shown(&word), word);
        assert_eq!(shown(&format!("{word}@host")), "***", "{len}");
    }
}

#[test]
fn values_that_resemble_credentials_stay_readable() {
    for value in [
        "PLAINTEXT://:9092,SSL://broker-1:9093,CONTROLLER://[::1]:9094",
        "1@host:9093,2@host:9093",
        "1@[::1]:9093, 2@[::2]:9093",
        "/opt/homebrew/var/kafka@3/data,/mnt/disk@2",
        "/opt/kafka@3/core/*:/opt/s3/*",
        "./certs/al@corp.jks",
        "/etc/kafka/keys/CN=broker1.jks",
        "org.apache.kafka.common.security.oauthbearer.DefaultJwtTokenValidator",
        "https://keycloak:8443/realms/kafka/protocol/openid-connect/token",
        "client_id=token-service,client_instance_id=b69cc35a",
        "User:spiffe://cluster.local/ns/kafka/sa/admin;User:CN=admin",
        "Group:admins;User:kafka/host@EXAMPLE.COM",
        "file:/home/al@corp.com/k.jks",
        "client_id=secret-service,client_software_name=java",
        "RULE:[2:$1@$0](.*@EXAMPLE.COM)s/@.*//,RULE:[1:$1@$0](.*)s/:.*://,RULE:[1:$1@$0],DEFAULT",
        "RULE:^CN=(.*?),OU=(.*?)$/$1@$2/L,DEFAULT",
        "User:kafka/host@EXAMPLE.COM;User:admin@example.com",
        "https://idp:8443/realms/kafka/token",
        "file:///etc/kafka/jwks.json",
        "${env:URL}/token",
        "${ssm::/kafka/url?ttl=300000},${ssm::/b}",
        "RULE:^CN=${env:P}(.*?),OU=(.*?),O=(.*?)$/$1/L,DEFAULT",
        "RULE:^${env:P}-?CN=(.*)$/$1/L,DEFAULT",
        "User:${env:ADMIN};User:CN=admin",
        "User:${env:ADMIN}@EXAMPLE.COM;User:CN=admin",
    ] {
        assert_eq!(shown(value), [value; 3]);
    }
}
