package io.paceline.catalog.balancer;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;

/** How one attempt of a call ended, as far as that says something about the instance. */
public enum CallOutcome {
  /** The instance responded without an error. */
  SUCCESS,

  /**
   * The instance responded with an error that blames the request, as with HTTP's 4xx. This never
   * ejects it. But the default strategy avoids an instance that has clearly more errors than the
   * others, because then the requests are not the cause.
   */
  CLIENT_ERROR,

  /**
   * The instance responded that it cannot serve, as with HTTP's 5xx. Five in a row eject it, or
   * more if the instance or its service seems to be merely overloaded.
   */
  SERVER_ERROR,

  /**
   * No connection could be made. This ejects the instance, and it is the only outcome that allows a
   * retry.
   */
  CONNECT_FAILURE,

  /**
   * The request may have been sent, but it timed out or its connection broke. This ejects the
   * instance, unless it has responded to another call meanwhile: then it counts as a server error.
   */
  NO_RESPONSE,

  /**
   * The caller gave up or failed for a reason of its own. This never ejects the instance, but the
   * call counts as slow if the instance has been silent for unusually long.
   */
  CANCELLED;

  /**
   * Returns the default outcome of an HTTP response: {@link #SERVER_ERROR} for a status code from
   * 500, {@link #CLIENT_ERROR} for one from 400, and otherwise {@link #SUCCESS}.
   */
  public static CallOutcome ofHttpStatus(int status) {
    if (status >= 500) {
      return SERVER_ERROR;
    }
    return status >= 400 ? CLIENT_ERROR : SUCCESS;
  }

  /** Returns whether the instance has responded, with or without an error. */
  public boolean isResponse() {
    return this == SUCCESS || this == CLIENT_ERROR || this == SERVER_ERROR;
  }

  /**
   * Returns the outcome of a call that failed with this exception. It is {@link #CONNECT_FAILURE}
   * if the exception says that no connection was made: a {@link ConnectException}, a {@link
   * NoRouteToHostException}, an {@link UnknownHostException}, a failed TLS handshake, or the
   * connect timeout of a socket or of the JDK's HTTP client. Otherwise the request may have been
   * sent, and it is {@link #NO_RESPONSE}. The exception's causes are ignored.
   */
  public static CallOutcome ofFailure(IOException failure) {
    boolean couldNotConnect =
        failure instanceof ConnectException
            || failure instanceof NoRouteToHostException
            || failure instanceof UnknownHostException
            || failure instanceof SSLHandshakeException
            || failure instanceof SSLPeerUnverifiedException
            || isConnectTimeout(failure);
    return couldNotConnect ? CONNECT_FAILURE : NO_RESPONSE;
  }

  private static boolean isConnectTimeout(IOException failure) {
    // A socket's two timeouts differ only in the message: "Connect timed out", "Read timed out".
    if (failure instanceof SocketTimeoutException) {
      return String.valueOf(failure.getMessage()).startsWith("Connect ");
    }
    // By name, so that this module does not require java.net.http.
    return failure.getClass().getName().equals("java.net.http.HttpConnectTimeoutException");
  }
}
