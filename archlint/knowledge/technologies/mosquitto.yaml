slug: mosquitto
name: Eclipse Mosquitto
kinds: [broker]
machines: own
dead_letters: {to: topic}
images: [mosquitto, eclipse-mosquitto]

guarantees:
  - gives: AtLeastOnceDelivery
    to: messages
    key: qos
    default: "0"
    kept_by: ["1", "2"]
    otherwise: messages are delivered at most once
    source: {title: "OASIS MQTT 3.1.1: Quality of service levels", url: "https://docs.oasis-open.org/mqtt/mqtt/v3.1.1/os/mqtt-v3.1.1-os.html", year: 2014}
