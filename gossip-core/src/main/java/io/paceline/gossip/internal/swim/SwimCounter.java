package io.paceline.gossip.internal.swim;

/** Monotonic counters maintained by the SWIM engine. */
public enum SwimCounter {
  PROBES_ACKED("Probes that got a direct ack in time."),
  PROBES_ACKED_INDIRECTLY("Probes that got a late ack, or an ack through another member."),
  PROBES_ACKED_BY_TCP("Probes that were acked only over TCP, because UDP packets were lost."),
  PROBES_FAILED("Probes that got no ack."),
  PROBES_REQUESTED("Extra probes sent to a member after a request to one of its instances failed."),
  SUSPICIONS_RAISED("Members that became suspect."),
  SUSPICIONS_REFUTED("Suspect members that proved to be alive."),
  WATCHES_OPENED(
      "Watches that a peer accepted, including renewals. A watch is an idle"
          + " connection that breaks when the peer crashes."),
  WATCHES_BROKEN(
      "Watches that ended unexpectedly because the peer crashed or the network reset the"
          + " connection."),
  WATCHES_EVICTED("Incoming watches that this node closed to stay within its limit."),
  CRASHES_DISPROVED(
      "False alarms: a watch broke or a crash was reported, but the member still acked. A steady"
          + " rate points to a firewall or proxy that resets idle connections."),
  CRASH_REPORTS_REFUSED("Crash reports that this node skipped because it received too many."),
  CRASHES("Detected member crashes. A crashed member's instances are hidden from clients."),
  REFUTATIONS(
      "Times that this node refuted a false claim about itself, such as a suspected failure."),
  DEATHS("Members that were declared dead, by this node or by a peer."),
  LEAVES("Members that left gracefully."),
  ALIVE_INVALID("Alive messages with invalid values."),
  INCARNATIONS_CHECKED(
      "Members that this node asked to confirm their incarnation number (the version of their"
          + " state). This happens only as a result of forged messages."),
  CONFLICTS("Messages rejected for claiming a different address for a known member."),
  ALIVE_DENIED("Members that the allow-list rejected."),
  MEMBERS_REFUSED("New members that were rejected because the member table was full."),
  UNVERIFIED_MEMBERS_REFUSED(
      "New members rejected because this node reached its limit on verification pings."),
  UNVERIFIED_MEMBERS_EXPIRED("New members rejected because verification pings timed out."),
  INDIRECT_PINGS_REFUSED(
      "Indirect ping requests that were rejected because the target address was invalid or"
          + " because too many requests arrived."),
  STALLS("Process pauses that lasted at least as long as the profile's probe timeout.");

  private final String description;

  SwimCounter(String description) {
    this.description = description;
  }

  /** Returns the description shown in {@code docs/reference/metrics.md}. */
  public String description() {
    return description;
  }
}
