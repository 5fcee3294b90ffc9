// The form that prepares a show: it loads the chosen rounds' matches and fits them into the chosen time.
import { element } from "../viewer/elements.js";
import { fitPace, normalLength } from "./pace.js";
import { loadMatches } from "./playbacks.js";
import { buildSlides } from "./slides.js";

const [MAX_SUGGESTED_MINUTES, MAX_MINUTES] = [30, 240];
const ROUNDS_IN_FULL = 3;
const TOLERANCE = 0.05;

const field = (id) => document.getElementById(id);

export class Setup {
  constructor(show) {
    this.show = show;
    this.form = field("options");
    if (show.pairings) this.offerRounds();
    this.form.addEventListener("input", () => this.prepare());
  }

  offerRounds() {
    const rounds = this.show.pairings.filter((one) => one.position === 0);
    const label = ({ round, heading }) => (round === 1 ? "All rounds" : round === rounds.length ? "The last round" : `From the ${heading.toLowerCase()}`);
    field("from").append(...rounds.map((one) => element("option", { value: one.round }, label(one))));
    field("from").value = Math.max(1, rounds.length - ROUNDS_IN_FULL + 1);
  }

  get values() {
    return { minutes: field("minutes").value.trim(), from: field("from")?.value ?? "", automatic: field("automatic").checked };
  }

  set values({ minutes, from, automatic }) {
    field("minutes").value = minutes;
    field("automatic").checked = automatic;
    if ([...(field("from")?.options ?? [])].some((option) => option.value === from)) field("from").value = from;
  }

  // Set `plan` to the slides and their pace, or to null if the form is invalid or the matches cannot be loaded.
  async prepare() {
    const attempt = (this.attempt = Symbol("attempt"));
    const say = (text, plan = null) => {
      if (attempt !== this.attempt) return;
      this.plan = plan;
      field("estimate").textContent = text;
      for (const button of this.form.querySelectorAll("button")) button.disabled = !plan;
    };
    const { minutes, from, automatic } = this.values;
    const entered = Number(minutes.replace(",", ".").replace(/min\w*/i, ""));
    if (minutes && !(entered >= 1 && entered <= MAX_MINUTES)) return say(`Enter a length from 1 to ${MAX_MINUTES} minutes.`);
    const slides = buildSlides(this.show, Number(from));
    const matches = slides.flatMap((slide) => slide.match ?? []);
    say("Loading…");
    try {
      await loadMatches(matches, (done) => say(`Loading match ${done} of ${matches.length}…`));
    } catch (error) {
      return say(`The matches could not be loaded. ${error.message} Reload the page.`);
    }
    const content = [slides.reduce((total, slide) => total + slide.seconds, 0), matches.map((match) => match.weights)];
    const seconds = 60 * entered || Math.min(60 * MAX_SUGGESTED_MINUTES, normalLength(...content));
    const pace = fitPace(seconds, ...content);
    return say(this.describe(seconds, pace.seconds), { slides, pace, isAutomatic: automatic });
  }

  describe(wanted, actual) {
    const minutes = Math.max(1, Math.round(actual / 60));
    const length = `about ${minutes} minute${minutes === 1 ? "" : "s"}`;
    if (Math.abs(actual - wanted) <= TOLERANCE * wanted) return `Ready. The show takes ${length}, and needs no network from here on.`;
    if (actual < wanted) return `Ready, but even at the slowest pace the show takes only ${length}.`;
    return `Ready, but even at the fastest pace the show takes ${length}.${this.show.pairings ? " Show fewer rounds in full." : ""}`;
  }
}
