package io.paceline.http.internal.access;

import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpCaller;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A token-authenticated test client that records the audit log entries for its requests. */
public final class TestClient implements AuditLog {
  public final List<String> audited = new CopyOnWriteArrayList<>();
  public final List<String> auditedAs = new CopyOnWriteArrayList<>();
  private final Identity identity;

  public TestClient(String permissions) {
    this("t", permissions);
  }

  public TestClient(String name, String permissions) {
    identity = Identity.ofToken(name, Permissions.parse(permissions));
  }

  /** Like {@link TestAgent#call}, but authenticated as this client. */
  public HttpCall call(String method, String uri, String body) {
    HttpCall call = TestAgent.call(method, uri, body);
    HttpCaller caller = new HttpCaller(name -> null, token -> false, identity, this);
    return HttpCall.of(method, call.path(), "", call.query(), call.body(), caller);
  }

  @Override
  public void allowed(Identity client, String request) {
    audited.add(request);
    auditedAs.add(client.toString());
  }

  @Override
  public void forwarded(Identity client, String request) {
    audited.add("forwarded " + request);
  }

  @Override
  public void refused(Identity client, String request, String reason) {
    audited.add(reason + ": " + request);
  }
}
