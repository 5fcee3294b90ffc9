// The board of a film set upright, with red's side below: for screens that are higher than wide.
const TURNED = { N: "W", W: "S", S: "E", E: "N" };

export function turned(film) {
  const { width: height, height: width } = film;
  const place = ({ x, y }) => ({ x: width - 1 - y, y: x });
  return Object.assign(Object.create(film), {
    width,
    height,
    isUpright: true,
    place: (cell) => place(film.place(cell)),
    isWall: (x, y) => film.isWall(y, width - 1 - x),
    isRedSide: (x, y) => film.isRedSide(y),
    agent(number, frame) {
      const agent = film.agent(number, frame);
      return { ...agent, ...place(agent), faces: TURNED[agent.faces] ?? agent.faces };
    },
  });
}
