package io.paceline.sidecar.cli;

/** A {@code KEY=VALUE} argument. The value may contain {@code =}. */
record KeyValue(String key, String value) {

  static KeyValue parse(String option, String text) {
    int equals = text.indexOf('=');
    if (equals < 1) {
      throw new IllegalArgumentException(option + " must be KEY=VALUE, not \"" + text + "\"");
    }
    return new KeyValue(text.substring(0, equals), text.substring(equals + 1));
  }
}
