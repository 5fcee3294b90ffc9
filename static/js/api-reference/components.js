// A Swagger UI plug-in that replaces the components that do not fit the site's design or are not accessible.
export const SCHEME = "BearerToken";
const MAX_DEPTH = 6; // a schema may refer to itself

// Return a schema's type as text, such as "array of Course" or "string (date-time) or null".
function typeOf(schema) {
  const options = schema.anyOf ?? schema.oneOf;
  if (options) return options.map(typeOf).join(" or ");
  if (schema.enum) return schema.enum.map((value) => JSON.stringify(value)).join(" | ");
  if (schema.items) return `array of ${typeOf(schema.items)}`;
  if (schema.properties && schema.title) return schema.title;
  return `${schema.type ?? "any"}${schema.format ? ` (${schema.format})` : ""}`;
}

// Return the object schema inside a schema, which may be an array of objects or allow null.
function objectIn(schema) {
  if (schema.properties) return schema;
  return [schema.items, ...(schema.anyOf ?? [])].filter(Boolean).map(objectIn).find(Boolean);
}

export function siteComponents({ React, getSystem }) {
  const element = (tag, className, ...children) => React.createElement(tag, { className }, ...children);
  const markdown = (source) => source && React.createElement(getSystem().getComponent("Markdown", true), { source });
  const nothing = () => null;

  function fields(schema, depth) {
    const object = depth < MAX_DEPTH && objectIn(schema);
    if (!object) return null;
    const rows = Object.entries(object.properties).map(([name, field]) => {
      const type = `${typeOf(field)}${object.required?.includes(name) ? "" : ", optional"}`;
      return element("li", null, element("b", "mono", name), " ", element("span", "soft", type), markdown(field.description), fields(field, depth + 1));
    });
    return element("ul", "api-fields", ...rows);
  }

  function ModelWrapper({ schema }) {
    const plain = schema?.toJS() ?? {};
    return element("div", "api-schema", element("b", null, typeOf(plain)), fields(plain, 0));
  }

  function OperationSummary({ operationProps, toggleShown, isShown }) {
    const { method, path, summary, security = [] } = operationProps.toJS();
    const scope = security?.every((one) => one[SCHEME]) && security[0]?.[SCHEME][0];
    const segments = path.replace("/api/v1", "").split(/(?=\/)/);
    return React.createElement(
      "button",
      { type: "button", className: "api-summary", "aria-expanded": Boolean(isShown), onClick: toggleShown },
      element("span", "api-method", method.toUpperCase()),
      element("span", "api-path", ...segments.map((segment) => element("span", null, segment))),
      element("span", "api-title", summary),
      scope && element("span", "tag", element("span", "unseen", "Scope: "), scope),
    );
  }

  function OperationTag({ tag, tagObj, children }) {
    const heading = React.createElement("h3", { id: `operations-tag-${tag}` }, tag);
    const description = markdown(tagObj.getIn(["tagDetails", "description"]));
    return element("div", "api-group", element("div", "api-group-head", heading, description), children);
  }

  const Code = ({ children }) => React.createElement("pre", { className: "sample", tabIndex: 0 }, children);

  // Swagger UI would fill a form's optional fields with samples such as "string", and send those. It asks for
  // a field's sample without a media type.
  const withEmptyFields = (RequestBody) => (props) => {
    const getSampleSchema = (schema, type, ...more) => (type ? props.fn.getSampleSchema(schema, type, ...more) : "");
    return React.createElement(RequestBody, { ...props, fn: { ...props.fn, getSampleSchema } });
  };

  return {
    wrapComponents: { RequestBody: withEmptyFields },
    components: {
      ParameterIncludeEmpty: nothing,
      InfoContainer: ({ specSelectors }) => markdown(specSelectors.info().get("description")) ?? null,
      ModelWrapper,
      OperationSummary,
      OperationTag,
      HighlightCode: Code,
      TryItOutButton: nothing,
      ServersContainer: nothing,
      AuthorizeBtnContainer: nothing,
      Models: nothing,
    },
  };
}

// Give Swagger UI's form controls and tables the names that screen readers need.
export function labelControls(root) {
  for (const control of root.querySelectorAll(":is(input, select, textarea):not([aria-label], label *)")) {
    const { paramName, propertyName } = control.closest("tr")?.dataset ?? {};
    control.setAttribute("aria-label", paramName ?? propertyName ?? "Request body");
  }
  for (const table of root.querySelectorAll("table[role=region]:not([aria-label])")) {
    table.setAttribute("aria-label", `Responses of ${table.closest(".opblock").querySelector(".api-title").textContent}`);
  }
}
