package io.paceline.http.internal.access;

/** Records a client's writes and denied requests. Thread-safe. */
public interface AuditLog {
  /** A no-op audit log for in-process requests. */
  AuditLog NONE =
      new AuditLog() {
        @Override
        public void allowed(Identity client, String request) {}

        @Override
        public void forwarded(Identity client, String request) {}

        @Override
        public void refused(Identity client, String request, String reason) {}
      };

  /**
   * Records an allowed request that changes state or reveals a secret.
   *
   * @param request a description of the request, which may contain client input but never a secret
   */
  void allowed(Identity client, String request);

  /**
   * Records a write that is forwarded to the Consul servers. Applications send many, such as one
   * for each attempt to take a lock, so these are only details.
   */
  void forwarded(Identity client, String request);

  /** Records a request that was denied because the client lacks a permission. */
  void refused(Identity client, String request, String reason);
}
