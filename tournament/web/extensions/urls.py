from django.urls import path

from . import views

app_name = "extensions"
_BASE = "instructor/extensions/"
urlpatterns = [
    path(_BASE, views.give, name="list"),
    path(f"{_BASE}<int:number>/revoke/", views.revoke, name="revoke"),
    path(f"{_BASE}<int:number>/penalty/", views.set_penalty, name="penalty"),
    path(f"{_BASE}planned/<int:number>/revoke/", views.revoke_planned, name="revoke_planned"),
    path(
        f"{_BASE}accommodations/<int:number>/revoke/",
        views.revoke_accommodation,
        name="revoke_accommodation",
    ),
]
