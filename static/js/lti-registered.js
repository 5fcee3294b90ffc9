// Tells the learning platform that the dynamic registration is complete, so that it closes its dialog.
(window.opener ?? window.parent).postMessage({ subject: "org.imsglobal.lti.close" }, "*");
