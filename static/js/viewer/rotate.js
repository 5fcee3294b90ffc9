// Rotates the board of a match by 90 degrees for portrait screens, so that the red side is at the bottom.
const ROTATED_DIRECTIONS = { N: "W", W: "S", S: "E", E: "N" };

export function rotatePlayback(playback) {
  const { width: height, height: width } = playback;
  const rotate = ({ x, y }) => ({ x: width - 1 - y, y: x });
  return Object.assign(Object.create(playback), {
    width,
    height,
    isUpright: true,
    position: (cell) => rotate(playback.position(cell)),
    unrotate: ({ x, y }) => ({ x: y, y: width - 1 - x }),
    isWall: (x, y) => playback.isWall(y, width - 1 - x),
    isRedSide: (x, y) => playback.isRedSide(y),
    agent(number, frame) {
      const agent = playback.agent(number, frame);
      return { ...agent, ...rotate(agent), faces: ROTATED_DIRECTIONS[agent.faces] ?? agent.faces };
    },
  });
}
