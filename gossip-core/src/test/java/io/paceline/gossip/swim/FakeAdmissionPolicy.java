package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message.Alive;
import java.util.ArrayList;
import java.util.List;

/** Admits the members that a test specifies, and records those that it was consulted about. */
final class FakeAdmissionPolicy implements AdmissionPolicy {
  final List<Alive> askedAbout = new ArrayList<>();
  boolean admits = true;
  boolean authenticated = true;

  @Override
  public boolean isAuthenticated() {
    return authenticated;
  }

  @Override
  public boolean admits(Alive claim) {
    askedAbout.add(claim);
    return admits;
  }
}
