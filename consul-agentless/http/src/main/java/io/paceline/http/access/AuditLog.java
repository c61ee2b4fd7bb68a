package io.paceline.http.access;

/** Records what one client has changed, and what it was refused. Thread-safe. */
public interface AuditLog {
  /** Records nothing; for calls within the process. */
  AuditLog NONE =
      new AuditLog() {
        @Override
        public void allowed(Identity client, String request) {}

        @Override
        public void refused(Identity client, String request, String reason) {}
      };

  /**
   * Records a change, or the disclosure of a secret.
   *
   * @param request holds text from the client, but no secret
   */
  void allowed(Identity client, String request);

  /** Records a request that lacked a right. */
  void refused(Identity client, String request, String reason);
}
