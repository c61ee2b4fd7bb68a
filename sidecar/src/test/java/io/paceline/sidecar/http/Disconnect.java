package io.paceline.sidecar.http;

/** What a connection does to an unanswered call when its client closes it. */
public final class Disconnect {
  private Disconnect() {}

  public static void of(HttpCall call) {
    call.caller().disconnected();
  }
}
