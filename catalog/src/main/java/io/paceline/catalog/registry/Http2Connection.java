package io.paceline.catalog.registry;

import io.paceline.catalog.Bytes;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** The client's side of an HTTP/2 connection (RFC 9113), as far as one small exchange needs it. */
final class Http2Connection {
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

  private final DataInputStream in;
  private final OutputStream out;

  private Http2Connection(InputStream in, OutputStream out) {
    this.in = new DataInputStream(in);
    this.out = out;
  }

  /** Sends the connection preface (section 3.4). */
  static Http2Connection open(InputStream in, OutputStream out) throws IOException {
    Http2Connection connection = new Http2Connection(in, out);
    out.write(PREFACE.getBytes(StandardCharsets.US_ASCII));
    connection.send(new Http2Frame(Http2Frame.SETTINGS, 0, 0, Bytes.EMPTY));
    return connection;
  }

  void send(Http2Frame frame) throws IOException {
    out.write(frame.toBytes());
  }

  /** Reads a frame, and acknowledges it if the protocol requires that. */
  Http2Frame next() throws IOException {
    try {
      Http2Frame frame = Http2Frame.read(in);
      switch (frame.type()) {
        case Http2Frame.SETTINGS -> acknowledge(frame, Bytes.EMPTY);
        case Http2Frame.PING -> acknowledge(frame, frame.payload());
        case Http2Frame.RST_STREAM, Http2Frame.GOAWAY ->
            throw new IOException("the server rejected the request");
        default -> {}
      }
      return frame;
    } catch (EOFException e) {
      throw new IOException("the connection was closed without a response", e);
    }
  }

  private void acknowledge(Http2Frame frame, Bytes payload) throws IOException {
    if (!frame.isAck()) {
      send(new Http2Frame(frame.type(), Http2Frame.ACK, 0, payload));
    }
  }
}
