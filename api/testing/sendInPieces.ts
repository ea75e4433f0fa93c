// A request whose body comes in chunks of a chosen size (RFC 9112, 7.1).
import { connect } from 'node:net';

/** Status of the answer; undefined where the connection is cut before one. */
export function sendInPieces(port: number, path: string, body: string, size: number): Promise<number | undefined> {
  const pieces = Array.from({ length: Math.ceil(body.length / size) }, (_, index) => body.slice(index * size, (index + 1) * size));
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  socket.write(`POST ${path} HTTP/1.1\r\nhost: a\r\ncontent-type: application/json\r\ntransfer-encoding: chunked\r\n\r\n`);
  socket.write([...pieces, ''].map((piece) => `${piece.length.toString(16)}\r\n${piece}\r\n`).join(''));
  return new Promise((resolve) => {
    socket.once('close', () => resolve(undefined));
    socket.once('data', (answer: Buffer) => {
      resolve(Number(answer.toString().split(' ')[1]));
      socket.destroy();
    });
  });
}
